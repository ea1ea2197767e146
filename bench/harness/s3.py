"""An S3 service that keeps its objects on disk, and a proxy that counts the requests to it."""

import hashlib
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import NamedTuple

from .slow_proxy import SlowProxy
from .tools import ROOT

START_SECONDS_MAX = 120
PORT_FLAGS = [f"-{part}.port{kind}" for part in ("s3", "master", "volume", "filer", "admin") for kind in ("", ".grpc")]


class Bucket(NamedTuple):
    endpoint: str
    name: str
    credentials: dict[str, str]  # For the environment of its clients.


class CountingProxy(SlowProxy):
    """Counts requests by the class in which AWS bills them."""

    def __init__(self, endpoint: str) -> None:
        super().__init__(endpoint, 0)
        self._counts: Counter[str] = Counter()

    def counts(self) -> dict[str, int]:
        with self._lock:
            return {kind: self._counts[kind] for kind in ("s3_writes", "s3_reads")}

    def _delay(self, head: bytes) -> None:
        method, target, _ = head.split(b" ", 2)
        is_write = method in (b"PUT", b"POST") or b"list-type" in target
        with self._lock:
            self._counts["s3_writes" if is_write else "free" if method == b"DELETE" else "s3_reads"] += 1


def put_object(bucket: Bucket, key: str, body: bytes) -> None:
    keys = {**os.environ, **bucket.credentials}
    with tempfile.NamedTemporaryFile() as file:
        Path(file.name).write_bytes(body)
        subprocess.run(["curl", "--silent", "--show-error", "--fail", "--config", "-", "--upload-file", file.name,
                        "--aws-sigv4", f"aws:amz:{keys.get('AWS_REGION', 'us-east-1')}:s3",
                        "--header", f"x-amz-content-sha256: {hashlib.sha256(body).hexdigest()}",
                        f"{bucket.endpoint}/{bucket.name}/{key}"], check=True, text=True,
                       input=f'user = "{keys["AWS_ACCESS_KEY_ID"]}:{keys["AWS_SECRET_ACCESS_KEY"]}"')


def distinct_free_ports(count: int) -> list[int]:
    with ExitStack() as stack:
        ports = [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]
    return ports


def find_weed() -> str:
    tools = Path(os.environ.get("DEPLOY_TOOLS", ROOT / "build" / "deploy-tools"))
    if weed := shutil.which("weed", path=tools / "bin") or shutil.which("weed"):
        return weed
    sys.exit(f"SeaweedFS is missing: run micromamba create -p {tools} -c conda-forge seaweedfs=4.18, "
             "or set LYNXDB_S3_TEST_ENDPOINT and LYNXDB_S3_TEST_BUCKET")


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextmanager
def running_s3(directory: Path) -> Iterator[Bucket]:
    """SeaweedFS on loopback, unless the environment names a service. The tests' Ceph holds only 2 GB."""
    if endpoint := os.environ.get("LYNXDB_S3_TEST_ENDPOINT"):
        if not endpoint.startswith("http://") or "LYNXDB_S3_TEST_BUCKET" not in os.environ:
            sys.exit("LYNXDB_S3_TEST_ENDPOINT must begin with http://, and LYNXDB_S3_TEST_BUCKET must be set")
        yield Bucket(endpoint, os.environ["LYNXDB_S3_TEST_BUCKET"], {})
        return
    weed = find_weed()
    ports = dict(zip(PORT_FLAGS, distinct_free_ports(len(PORT_FLAGS))))
    bucket = Bucket(f"http://127.0.0.1:{ports['-s3.port']}", "lynxdb",
                    {"AWS_ACCESS_KEY_ID": "bench", "AWS_SECRET_ACCESS_KEY": "bench-secret",
                     "AWS_EC2_METADATA_DISABLED": "true"})
    directory.mkdir()
    with (directory / "log").open("wb") as log:
        service = subprocess.Popen(
            [weed, "mini", f"-dir={directory}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-webdav=false",
             "-admin.ui=false", "-master.telemetry=false", "-s3.port.iceberg=0",
             f"-filer.localSocket={directory}/filer.sock", f"-s3.localSocket={directory}/s3.sock",
             *(f"{flag}={port}" for flag, port in ports.items())],
            stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={**os.environ, **bucket.credentials})
    try:
        deadline = time.monotonic() + START_SECONDS_MAX
        while not is_listening(ports["-s3.port"]):
            if service.poll() is not None or time.monotonic() > deadline:
                sys.exit(f"SeaweedFS did not start:\n{(directory / 'log').read_text(errors='replace')[-2000:]}")
            time.sleep(0.2)
        subprocess.run([weed, "shell", f"-master=127.0.0.1:{ports['-master.port']}.{ports['-master.port.grpc']}"],
                       input=f"s3.bucket.create -name {bucket.name}\n", text=True, check=True, capture_output=True,
                       timeout=START_SECONDS_MAX)
        yield bucket
    finally:
        service.kill()
        service.wait()
