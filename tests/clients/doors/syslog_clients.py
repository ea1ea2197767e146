"""logger, rsyslog and syslog-ng at the syslog ports."""

import subprocess
import sys
from pathlib import Path

from shipper import Delivery, Promise, Shipper


def command(delivery: Delivery) -> list[str]:
    return [sys.executable, str(Path(__file__).with_name("syslog_sender.py")), delivery.name, delivery.address,
            str(delivery.events), str(delivery.seconds)]


def certificates(directory: str) -> dict[str, str]:
    """Both sides show one, and trust that of the other."""
    for name in ("server", "sender"):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", f"/CN={name}", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1",
                        "-keyout", f"{name}.key", "-out", f"{name}.pem"],
                       cwd=directory, check=True, capture_output=True)
    return {"tls.cert_file": f"{directory}/server.pem", "tls.key_file": f"{directory}/server.key",
            "syslog.client_ca_file": f"{directory}/sender.pem"}


def client(name: str, program: str, transport: str) -> Shipper:
    is_tls = transport == "tls"
    return Shipper(f"{name}-{transport}", Promise.MAY_LOSE, command, setting=f"syslog.{transport}",
                   is_udp=transport == "udp", programs=[program] + ["openssl"] * is_tls,
                   settings=certificates if is_tls else lambda directory: {})


SHIPPERS = [client("logger", "logger", transport) for transport in ("udp", "tcp")]
SHIPPERS += [client("rsyslog", "rsyslogd", transport) for transport in ("udp", "tcp", "tls")]
SHIPPERS += [client("syslog-ng", "syslog-ng", transport) for transport in ("tcp", "tls")]
