"""What the test of the doors must know about a real client."""

import enum
from collections.abc import Callable
from dataclasses import dataclass, field


class Promise(enum.Enum):
    """What a protocol and its client can keep while servers die."""

    EXACTLY_ONCE = enum.auto()
    AT_LEAST_ONCE = enum.auto()  # What had no answer yet may come twice.
    MAY_LOSE = enum.auto()  # Nothing is acknowledged, so what is under way is lost.


@dataclass(frozen=True)
class Delivery:
    """One run of a client. It sends `events` events, spread over `seconds` and over several hosts where it can.

    Each has the fields `shipper` (the name) and `n` (from 1 on). The client ends, with exit code 0, when it has
    delivered all or given up.
    """

    name: str
    address: str  # host:port of the door, or of a balancer before it.
    events: int
    seconds: float
    directory: str  # For its files. Empty.
    packages: str  # The directory that holds node_modules.


@dataclass(frozen=True)
class Shipper:
    """A real client of one door."""

    name: str
    promise: Promise
    command: Callable[[Delivery], list[str]]
    setting: str = ""  # The key that makes the door listen (`syslog.tcp`); "" = the HTTP port.
    is_udp: bool = False
    programs: list[str] = field(default_factory=list)  # Those that must be installed.
    # Further settings of the server, given the directory of the delivery: certificates, a shared key.
    settings: Callable[[str], dict[str, str]] = lambda directory: {}
