"""The README's server example works as written. Only its address changes, so that it has a port of its own."""

import contextlib
import json
import os
import re
import signal
import subprocess
from pathlib import Path

from testbed import await_true, free_ports, request, server_environment

ROOT = Path(__file__).resolve().parents[2]


def example_commands():
    section = (ROOT / "README.md").read_text().split("\n## Run a server\n")[1].split("\n## ")[0]
    return re.findall(r"^    (\S.*)$", section, re.MULTILINE)


@contextlib.contextmanager
def running_example(binary, directory, port):
    """One shell runs the commands, in a directory that stands for the root of the repository."""
    address = f"127.0.0.1:{port}"
    script = "\n".join(example_commands()).replace("localhost:3100", address)
    (directory / "tests").symlink_to(ROOT / "tests")
    (directory / "bin").mkdir()
    (directory / "bin/lynxdb").symlink_to(binary)
    (directory / "empty.yaml").touch()
    environment = {**server_environment(), "PATH": f"{directory}/bin:{os.environ['PATH']}",
                   "HOME": str(directory), "XDG_CONFIG_HOME": str(directory),
                   "LYNXDB_CONFIG": str(directory / "empty.yaml"),
                   "LYNXDB_LISTEN": address, "LYNXDB_SERVER": f"http://{address}"}
    with open(directory / "stdout", "ab") as stdout:
        shell = subprocess.Popen(["bash", "-e", "-c", script], cwd=directory, env=environment,
                                 stdin=subprocess.DEVNULL, stdout=stdout, start_new_session=True)
    try:
        yield shell
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)  # The server and the tail too.
        shell.wait()


def test_the_server_example_stores_its_sample_queries_it_and_follows_new_events(binary, tmp_path, enter):
    port, = free_ports(1)
    shell = enter(running_example(binary, tmp_path, port))

    def has_printed(text):
        assert shell.poll() is None, f"a command of the example exited with {shell.returncode}"
        return text in (tmp_path / "stdout").read_text()

    await_true("the result of the query", lambda: has_printed('{"host":"web-2","count":2}\n'))

    # The tail starts with recent matches, so it shows this event even if it connects later.
    event = json.dumps({"level": "error", "message": "sent to the tail"})
    status, body = request(("127.0.0.1", port), "POST", "/api/v1/ingest", event, {"Content-Type": "application/json"})
    assert status == 200, body
    await_true("the new event in the tail", lambda: has_printed("sent to the tail"))
