"""An hour of the logs of month_logs as one file, in which requests also have a level, a path and a user."""

import random
from pathlib import Path
from typing import NamedTuple

from .month_logs import TICK_SECONDS, Lines

SPAN_SECONDS = 3600
MICROSECONDS = 10**6
USERS = 100_000
PATHS = [f"/{resource}/{action}" for resource in ("baskets", "cards", "invoices", "refunds", "vouchers")
         for action in ("create", "read", "change", "cancel")]


class Logs(NamedTuple):
    path: Path
    events: int
    # Of one request in the middle of the hour.
    trace: str
    user: str


class DayLines(Lines):
    def _request(self, generation: str) -> tuple[str, str, str]:
        failures = self.timeouts.total()
        service, host, line = super()._request(generation)
        level = "error" if self.timeouts.total() > failures else "info"
        user = self.last_request["user"] = f"user{self._random.randrange(USERS):05}"
        return service, host, f'"level":"{level}","path":"{self._random.choice(PATHS)}","user":"{user}",{line}'


def write_logs(sample: Path, start: int, size: float, path: Path) -> Logs:
    """No two events have the same time, so that all systems agree on which are the newest."""
    source, clock, events, requests = DayLines(sample, 1), random.Random(0), 0, []
    with path.open("w") as file:
        for second in range(0, SPAN_SECONDS, TICK_SECONDS):
            lines = source.take((size - file.tell()) * TICK_SECONDS / (SPAN_SECONDS - second), second)
            first = (start + second) * MICROSECONDS
            times = sorted(clock.sample(range(first, first + TICK_SECONDS * MICROSECONDS), len(lines)))
            file.write("".join([f'{{"time":{time},{rest}\n' for time, (_, _, rest) in zip(times, lines)]))
            events += len(lines)
            requests.append(source.last_request)
    sought = requests[len(requests) // 2]
    return Logs(path, events, sought["trace"], sought["user"])
