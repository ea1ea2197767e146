"""Two hours of a made-up video service, with the distractions of real logs and no incident."""

import json
import math
import random
import time
from collections.abc import Iterator
from functools import partial
from typing import Any

Event = dict[str, Any]

START = 1_768_471_200
SECONDS = 7200
# Pods, usual milliseconds and message.
SERVICES = {
    "edge": (24, 40, "request served"),
    "catalog": (4, 15, "lookup finished"),
    "accounts": (3, 25, "session checked"),
    "billing": (3, 120, "charge accepted"),
    "encoder": (4, 900, "segment encoded"),
    "search": (3, 60, "query answered"),
}
SHARES = [40, 18, 14, 8, 8, 12]
ROUTES = ["/home", "/play", "/titles", "/profile", "/subtitles", "/ratings"]
USUAL_ERRORS = ["context canceled", "connection reset by peer", "invalid cursor"]
SUBJECTS = ["thumbnail cache", "audit trail", "geo database", "metrics buffer", "scratch directory", "sitemap",
            "license report", "trace exporter", "word list", "preview bundle", "usage digest", "font pack"]
REMARKS = ["was compacted", "looks healthy", "took longer than usual to load", "has no pending work", "updated",
           "checksum verified by the janitor", "skipped because nothing is due", "reloaded from disk"]


class Logs:
    """An incident edits `events`, whose `t` is in seconds from the start."""

    def __init__(self, seed: str, count: int) -> None:
        self.random = random.Random(seed)
        self.events: list[Event] = []
        self.onset = self.random.uniform(0.45, 0.85) * SECONDS
        self.end = self.random.choice([SECONDS, SECONDS, self.onset + 900])
        self.victim = self.random.choice(["catalog", "accounts", "billing", "search"])
        phase = self.random.uniform(0, 2 * math.pi)
        while len(self.events) < count:
            t = self.random.uniform(0, SECONDS)
            if self.chance(0.8 + 0.2 * math.sin(phase + t / 1500)):
                self.request(t, self.random.choices(list(SERVICES), SHARES)[0])
        self._add_routine()
        self._add_distractions()

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def log(self, t: float, service: str, msg: str, level: str = "info", **fields: object) -> Event:
        event = {"t": t, "service": service, "level": level, "msg": msg, **fields}
        self.events.append(event)
        return event

    def request(self, t: float, service: str) -> Event:
        pods, usual_ms, message = SERVICES[service]
        pick = self.random.randrange
        pod = pick(pods)
        event = self.log(t, service, message, pod=f"{service}-{pod:02}", node=f"node-{(pod + len(service)) % 8}",
                         zone=f"zone-{'abc'[pod % 3]}", version=f"3.{len(service)}.0", status=200,
                         tenant=f"studio-{min(pick(30), pick(30)):02}", trace_id=f"{pick(1 << 64):016x}",
                         duration_ms=round(usual_ms * self.random.lognormvariate(0, 0.6), 1))
        if service == "edge":
            event.update(route=ROUTES[pick(6)], client=f"10.{pick(20)}.{pick(20)}.{pick(20)}", bytes=pick(200, 9000),
                         player=["tv/7.1", "web/4.0", "ios/9.2", "android/9.1"][pick(4)])
            event["duration_ms"] *= 4 if event["route"] == "/play" else 1
        if service == "catalog":
            event["cache"] = "hit" if self.chance(0.9) else "miss"
        if self.chance(0.006):
            self.fail(event)
        return event

    def fail(self, event: Event, error: str = "") -> None:
        event.update(level="error", msg="request failed", status=500, error=error or self.random.choice(USUAL_ERRORS))

    def during(self, share: float = 1, **wanted: object) -> list[Event]:
        """A share of the incident's requests that have these values."""
        return [event for event in self.events if self.onset <= event["t"] < self.end and "status" in event
                and wanted.items() <= event.items() and self.chance(share)]

    def remove(self, events: list[Event]) -> None:
        removed = set(map(id, events))
        self.events = [event for event in self.events if id(event) not in removed]

    def lines(self) -> Iterator[str]:
        for event in sorted(self.events, key=lambda event: float(event["t"])):
            fields = dict(event)
            t = fields.pop("t")
            if t < SECONDS:
                stamp = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(START + t)) + f".{int(t % 1 * 1000):03}Z"
                yield json.dumps({"time": stamp, **fields}) + "\n"

    def _add_routine(self) -> None:
        for t in range(0, SECONDS, 30):
            self.log(t + 1, "keys", "signing keys fetched")
            self.log(t + 2, "database", "pool statistics", in_use=self.random.randrange(10, 30), uptime=t + 500)
            for shard in range(4):
                self.log(t + 3, "database", "replica status", shard=f"shard-{shard}", behind=self.random.randrange(40))
        for t in range(self.random.randrange(900), SECONDS, 900):
            for i in range(80):
                self.log(t + i / 4, "reports", f"exported sheet {i}", run=f"run-{t}")

    def _add_distractions(self) -> None:
        choice, moment = self.random.choice, partial(self.random.uniform, 0, SECONDS)
        for _ in range(240):
            self.log(moment(), choice(list(SERVICES)), f"{choice(SUBJECTS)} {choice(REMARKS)}",
                     choice(["info", "info", "debug", "warn"]))
        for i in range(6):
            self.log(moment(), "deployer", "rollout finished", target=choice(["blog", "wiki", "mail"]), build=f"b{i}")
            self.log(moment(), "flags", "flag changed", flag=choice(["dark_theme", "autoplay", "new_footer"]))
        upgrade, blip = moment(), moment()
        for event in self.events:
            if event["service"] == "encoder" and "version" in event and event["t"] > upgrade:
                event["version"] = "3.7.1"
        for i in range(12):
            self.log(blip + i, "mail", "delivery bounced", "error")
