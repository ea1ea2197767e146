"""systemd-journal-upload, from Debian's package systemd-journal-remote."""

import sys
from pathlib import Path

from shipper import Delivery, Promise, Shipper


def journal_upload(delivery: Delivery) -> list[str]:
    return [sys.executable, str(Path(__file__).with_name("journal_sender.py")), delivery.name, delivery.address,
            str(delivery.events), str(delivery.seconds)]


SHIPPERS = [Shipper("journal-upload", Promise.EXACTLY_ONCE, journal_upload,
                    programs=["systemd-journal-upload", "systemd-journal-remote"])]
