"""Roles and their keys on a Deployment."""

import json

from deployment import await_true


def define_role(db, name, headers=None, **members):
    """The status of storing the role. After a success, every node has it."""
    path = f"/api/v1/definitions/role/{name}"
    status, _ = db.request("PUT", path, json.dumps({"role": name, **members}), headers)
    for node in db.nodes if status == 200 else []:
        assert node.request("GET", path)[0] == 200  # A read catches up with the cluster.
    return status


def await_roles_possible(db):
    await_true("feature level 9", lambda: all(node.feature_level() >= 9 for node in db.nodes))


def key_with(db, *roles):
    """The headers of a new key with these roles."""
    return {"Authorization": "Bearer " + db.create_key(name="+".join(roles), roles=list(roles))}
