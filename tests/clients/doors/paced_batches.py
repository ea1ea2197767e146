"""For senders in Python: the numbers of a delivery in batches, spread over its time."""

import time
from collections.abc import Iterator

BATCHES = 100


def paced_batches(events: int, seconds: float) -> Iterator[range]:
    """It does not catch up: after a server's restart there must be batches left to send."""
    size = -(-events // BATCHES)
    for first in range(1, events + 1, size):
        began = time.monotonic()
        yield range(first, min(first + size, events + 1))
        time.sleep(max(0.0, began + seconds / BATCHES - time.monotonic()))
