"""syslog_sender.py PROGRAM-TRANSPORT HOST:PORT EVENTS SECONDS, in the directory of the delivery.

The daemons are set up as docs/guide/shippers has it.
"""

import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from paced_batches import paced_batches

HERE = Path.cwd()


def rsyslog_command(directory: Path, rules: str) -> list[str]:
    """Configures a daemon that applies `rules` to what arrives at the socket `in`."""
    (directory / "daemon.conf").write_text(f"""
global(workDirectory="{directory}")
module(load="imuxsock" SysSock.Use="off")
input(type="imuxsock" Socket="{directory}/in" ParseHostname="on" UseSpecialParser="off")
{rules}
""")
    return ["rsyslogd", "-n", "-f", f"{directory}/daemon.conf", "-i", f"{directory}/daemon.pid"]


def syslog_ng_command(directory: Path, rules: str) -> list[str]:
    """The same for syslog-ng, where the socket is the source `s_src`."""
    (directory / "daemon.conf").write_text(f"""@version: 3.38
options {{ time-reopen(1); keep-hostname(yes); use-dns(no); }};
source s_src {{ unix-dgram("{directory}/in" flags(expect-hostname)); }};
{rules}
""")
    return ["syslog-ng", "-F", "--no-caps", "-f", f"{directory}/daemon.conf", "-p", f"{directory}/daemon.pid",
            "-R", f"{directory}/daemon.persist", "-c", f"{directory}/daemon.ctl"]


def rsyslog(host: str, port: str, transport: str) -> list[str]:
    way = {"udp": 'protocol="udp"',
           "tcp": 'protocol="tcp" TCP_Framing="octet-counted"',
           "tls": 'protocol="tcp" TCP_Framing="octet-counted" StreamDriver="ossl" StreamDriverMode="1" '
                  'StreamDriverAuthMode="x509/name" StreamDriverPermittedPeers="localhost"'}[transport]
    files = (f'DefaultNetstreamDriverCAFile="{HERE}/server.pem" DefaultNetstreamDriverCertFile="{HERE}/sender.pem" '
             f'DefaultNetstreamDriverKeyFile="{HERE}/sender.key"') if transport == "tls" else ""
    return rsyslog_command(HERE, f"""
global({files})
action(type="omfwd" target="{host}" port="{port}" {way} template="RSYSLOG_SyslogProtocol23Format"
  queue.type="linkedlist" queue.size="200000" queue.timeoutshutdown="60000"
  action.resumeRetryCount="-1" action.resumeInterval="1")
""")


def syslog_ng(host: str, port: str, transport: str) -> list[str]:
    files = (f'tls(ca-file("{HERE}/server.pem") cert-file("{HERE}/sender.pem") key-file("{HERE}/sender.key"))'
             if transport == "tls" else "")
    return syslog_ng_command(HERE, f"""
destination lynxdb {{ syslog("{host}" port({port}) transport("{transport}") {files}); }};
log {{ source(s_src); destination(lynxdb); flags(flow-control); }};
""")


def through_daemon(words: list[str], name: str, batches: Iterator[range]) -> None:
    with subprocess.Popen(words) as daemon, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as local:
        while not Path("in").exists():
            assert daemon.poll() is None, "the daemon did not start"
            time.sleep(0.02)
        for batch in batches:
            now = time.strftime("%b %e %H:%M:%S")
            for n in batch:
                local.sendto(f"<14>{now} web-{n % 8} shop[7]: shipper={name} n={n}".encode(), "in")
        time.sleep(2)  # A daemon that is told to end reads no more.
        daemon.terminate()


def through_logger(host: str, port: str, transport: str, name: str, batches: Iterator[range]) -> None:
    for number, batch in enumerate(batches):
        words = ["logger", "-n", host, "-P", port, f"--{transport}", "--rfc3164" if number % 2 else "--rfc5424"]
        if transport == "tcp" and number % 3 == 0:
            words.append("--octet-count")
        lines = "".join(f"shipper={name} n={n}\n" for n in batch)
        while subprocess.run(words, input=lines, text=True, check=False).returncode != 0:
            time.sleep(0.2)


def main() -> None:
    name, address, events, seconds = sys.argv[1:]
    program, transport = name.rsplit("-", 1)
    host, port = address.split(":")
    batches = paced_batches(int(events), float(seconds))
    if program == "logger":
        through_logger(host, port, transport, name, batches)
    else:
        through_daemon((rsyslog if program == "rsyslog" else syslog_ng)(host, port, transport), name, batches)


if __name__ == "__main__":
    main()
