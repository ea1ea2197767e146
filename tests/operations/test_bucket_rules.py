"""Lifecycle rules, encryption policies and corrupt objects in a real bucket."""

import base64
import hashlib
import json
import os
import re
import subprocess
import uuid

import pytest

from backup_support import answers, cli, config_of, send, status, unstarted
from testbed import await_true


class Bucket:
    """A new one, since rules and policies would affect other tests."""

    def __init__(self, s3):
        self.s3, self.name = s3, uuid.uuid4().hex
        self.settings = {**s3.settings(prefix="team"), "storage.s3_bucket": self.name}
        self.call("PUT", "")

    def call(self, method, path, body=b"", flags=()):
        done = subprocess.run(
            ["curl", "-sS", "--noproxy", "*", "--fail-with-body", "--aws-sigv4", "aws:amz:us-east-1:s3",
             "-u", ":".join(self.s3.credentials.values()), "-X", method, "--data-binary", "@-", *flags,
             "-H", "Content-Type: application/octet-stream",
             "-H", f"Content-MD5: {base64.b64encode(hashlib.md5(body).digest()).decode()}",
             "-H", f"x-amz-content-sha256: {hashlib.sha256(body).hexdigest()}",
             f"{self.s3.endpoint}/{self.name}{path}"], input=body, capture_output=True, timeout=60, check=False)
        assert done.returncode == 0, done
        return done.stdout

    def segments(self):
        return re.findall(r"<Key>(team/segments/[^<]*\.lsg)</Key>", self.call("GET", "").decode())

    def expire(self, prefix):
        self.call("PUT", "?lifecycle=", (
            f"<LifecycleConfiguration><Rule><ID>tidy</ID><Status>Enabled</Status><Filter><Prefix>{prefix}</Prefix>"
            "</Filter><Expiration><Days>7</Days></Expiration></Rule></LifecycleConfiguration>").encode())


@pytest.fixture
def bucket(s3):
    return Bucket(s3)


def checks(db, code):
    rows, _ = cli(db, "doctor", "--config", config_of(db), code=code)
    return {row["check"]: f"{row['status']}: {row['detail']}" for row in rows}


def problems(node):
    return {problem["cause"]: problem["message"] for problem in status(node)["problems"]}


@pytest.mark.parametrize("count", [1, 3])
def test_status_and_doctor_name_a_rule_that_expires_live_objects(bucket, binary, enter, count):
    db = enter(unstarted(binary, count, bucket.settings))
    db.environment.update(bucket.s3.credentials)
    bucket.expire("team/")
    message = "lifecycle rule 'tidy' deletes live objects after 7 days"
    assert checks(db, 1)["s3_expiry"].startswith(f"failed: {message}")
    for node in db.nodes:
        node.start()
    await_true("the rule", lambda: all(node.is_ready() and problems(node).get("lifecycle_rule") == message
                                       for node in db.nodes))
    bucket.expire("other/")
    await_true("health", lambda: not any(map(problems, db.nodes)))
    db.settings["storage.staging_max_bytes"] = "1000tb"
    found = checks(db, 0)
    assert found["s3_expiry"].startswith("ok") and "outage stops writes" in found["disk_limits"]
    assert re.match("ok: .*versioning is off; lost uploads were not checked", found["s3_costs"])


def test_a_bucket_that_requires_a_kms_key_can_be_used(bucket, binary, enter):
    bucket.call("PUT", "?policy=", json.dumps({"Version": "2012-10-17", "Statement": [{
        "Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": f"arn:aws:s3:::{bucket.name}/*",
        "Condition": {"Null": {"s3:x-amz-server-side-encryption": "true"}}}]}).encode())
    db = enter(unstarted(binary, 1, bucket.settings))
    db.environment.update(bucket.s3.credentials)
    assert "storage.s3_sse" in checks(db, 1)["s3"]
    db.settings["storage.s3_sse_kms_key_id"] = "test-key"
    db.start()
    events = send(db, "web", 20)
    cli(db, "cluster", "flush")
    cli(db, "verify")
    cli(db, "backup", "create", f"s3://{bucket.name}/backups", "--config", config_of(db))
    answers(db, "web", events)
    (key,) = bucket.segments()
    assert b"kms-key-id: test-key" in bucket.call("GET", f"/{key}", flags=["-D", "-", "-o", os.devnull])


def test_partial_results_skip_a_segment_once_a_query_has_failed_on_it(bucket, deploy):
    db = deploy(1, settings={**bucket.settings, "storage.segment_cache_size": 0})
    send(db, "web", 20)
    cli(db, "cluster", "flush")
    (key,) = bucket.segments()
    bucket.call("PUT", f"/{key}", bytes(len(bucket.call("GET", f"/{key}"))))
    db.restart()
    send(db, "web", 7)
    assert db.request("POST", "/api/v1/query", {"q": "FROM web"})[0] == 503
    assert len(cli(db, "query", "FROM web", "--partial-results")[0]) == 7
    await_true("the confirmation", lambda: "unreadable_segment" in problems(db.nodes[0]))
