"""Kinds of incident. Each plants one in the logs, and returns a text that a row must have to name its cause."""

from collections.abc import Callable

from harness.incident_logs import Event, Logs


def fail(logs: Logs, events: list[Event], error: str = "") -> None:
    for event in events:
        logs.fail(event, error)
        if event["service"] != "edge" and logs.chance(0.5):
            logs.fail(logs.request(event["t"] + 0.01, "edge"), "bad gateway")


def slow(events: list[Event], factor: float) -> None:
    for event in events:
        event["duration_ms"] = round(event["duration_ms"] * factor, 1)


def bad_rollout(logs: Logs) -> str:
    logs.log(logs.onset - 70, "deployer", "rollout finished", target=logs.victim, build="b77")
    fail(logs, logs.during(0.15, service=logs.victim), "nil pointer dereference")
    return "b77"


def slow_node(logs: Logs) -> str:
    slow(logs.during(node="node-2"), 5)
    return "node-2"


def zone_outage(logs: Logs) -> str:
    fail(logs, logs.during(0.1, zone="zone-b"))
    return "zone-b"


def revoked_grant(logs: Logs) -> str:
    logs.log(logs.onset - 780, "database", "privileges of role media_rw revoked")
    fail(logs, logs.during(0.3, service=logs.victim), "permission denied for media_rw")
    return "revoked"


def scraper(logs: Logs) -> str:
    for event in logs.during(0.9, service="edge"):
        logs.request(event["t"] + 0.1, "edge").update(client="203.0.113.9", route="/titles")
    return "203.0.113.9"


def dropped_index(logs: Logs) -> str:
    logs.log(logs.onset - 200, "database", "migration 0142 ran: DROP INDEX by_owner")
    slow(logs.during(0.5, service=logs.victim), 12)
    return "0142"


def silent_pod(logs: Logs) -> str:
    logs.remove(logs.during(pod="edge-17"))
    return "edge-17"


def new_player(logs: Logs) -> str:
    for event in logs.during(player="ios/9.2"):
        if logs.chance((event["t"] - logs.onset) / 1200):
            event["player"] = "ios/9.3"
            fail(logs, [event] if logs.chance(0.3) else [])
    return "ios/9.3"


def cold_cache(logs: Logs) -> str:
    events = logs.during(0.7, cache="hit")
    slow(events, 6)
    for event in events:
        event["cache"] = "miss"
    return "miss"


def lagging_replica(logs: Logs) -> str:
    for event in logs.events:
        if event.get("shard") == "shard-2" and logs.onset - 240 < event["t"] < logs.end:
            event["behind"] += int(event["t"] - logs.onset + 240) * 3
    fail(logs, logs.during(0.1, service=logs.victim), "record not found")
    return "shard-2"


def flag_flip(logs: Logs) -> str:
    logs.log(logs.onset - 25, "flags", "flag changed", flag="eager_joins")
    slow(logs.during(service=logs.victim), 2.5)
    return "eager_joins"


def stopped_refresher(logs: Logs) -> str:
    logs.remove([each for each in logs.events if each["service"] == "keys" and logs.onset - 600 < each["t"] < logs.end])
    fail(logs, logs.during(0.3, service="accounts"), "token not accepted")
    return "signing keys"


def broken_tenant(logs: Logs) -> str:
    fail(logs, logs.during(0.6, tenant="studio-07"))
    return "studio-07"


def expired_certificate(logs: Logs) -> str:
    fail(logs, logs.during(0.2, service=logs.victim), "x509: certificate has expired")
    return "x509"


def poison_message(logs: Logs) -> str:
    for t in range(int(logs.onset), int(logs.end), 2):
        logs.request(t, "encoder").update(level="warn", msg="job returned to the queue", job="job-88213")
    for i in range(100):
        logs.request(i * 71, "encoder").update(level="warn", msg="job returned to the queue", job=f"job-{i}")
    return "job-88213"


def debug_flood(logs: Logs) -> str:
    logs.log(logs.onset - 3, logs.victim, "verbosity set to 9 by operator")
    for event in logs.during(service=logs.victim):
        for message in ("entering handler", "row decoded", "leaving handler"):
            logs.log(event["t"], logs.victim, message, "debug", pod=event["pod"])
    return "verbosity"


def link_trouble(logs: Logs) -> str:
    logs.log(logs.onset - 150, "kernel", "eth0: link is 100 Mbps half duplex", node="node-1")
    slow(logs.during(0.6, node="node-1"), 8)
    fail(logs, logs.during(0.05, node="node-1"), "i/o timeout")
    return "duplex"


def connection_leak(logs: Logs) -> str:
    for event in logs.events:
        if "in_use" in event and logs.onset - 1500 < event["t"] < logs.end:
            event["in_use"] = min(200, event["in_use"] + int(event["t"] - logs.onset + 1500) // 8)
    fail(logs, logs.during(0.2, service=logs.victim), "deadline exceeded")
    return "in_use"


def quiet(_: Logs) -> str:
    return ""


Kind = Callable[[Logs], str]
KINDS: list[Kind] = [
    bad_rollout, slow_node, zone_outage, revoked_grant, scraper, dropped_index, silent_pod, new_player, cold_cache,
    lagging_replica, flag_flip, stopped_refresher, broken_tenant, expired_certificate, poison_message, debug_flood,
    link_trouble, connection_leak]
# Do not tune the ranking on these.
HELD_OUT = KINDS[2::3]
SETS: dict[str, list[Kind]] = {
    "tuning": [kind for kind in KINDS if kind not in HELD_OUT], "held-out": HELD_OUT, "quiet": [quiet]}
