"""A real S3 service on loopback, from tests/s3/radosgw.sh."""

import contextlib
import hashlib
import hmac
import os
import subprocess
import sys
import time
from pathlib import Path
from urllib.parse import quote, urlsplit

from .client import request
from .programs import SKIPPED

LAUNCHER = Path(__file__).resolve().parent.parent / "s3" / "radosgw.sh"
VARIABLES = ("LYNXDB_S3_TEST_ENDPOINT", "LYNXDB_S3_TEST_BUCKET", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")


class S3:
    def __init__(self, endpoint, bucket, access_key, secret_key):
        self.endpoint = endpoint
        self.bucket = bucket
        self.credentials = {"AWS_ACCESS_KEY_ID": access_key, "AWS_SECRET_ACCESS_KEY": secret_key}

    def settings(self, prefix):
        return {"storage.object_store": "", "storage.s3_endpoint": self.endpoint, "storage.s3_bucket": self.bucket,
                "storage.s3_force_path_style": True, "storage.s3_prefix": prefix}

    def request(self, method, path, body=b"", service="s3", headers=None):
        """The body of the answer to a signed request that must succeed. curl signs unusual keys wrongly."""
        url, now = urlsplit(self.endpoint), time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        digest = hashlib.sha256(body).hexdigest()
        headers = {**(headers or {}), "host": url.netloc, "x-amz-content-sha256": digest, "x-amz-date": now}
        names, scope = ";".join(sorted(headers)), f"{now[:8]}/us-east-1/{service}/aws4_request"
        lines = [method, quote(path), "", *(f"{name}:{headers[name]}" for name in sorted(headers)), "", names, digest]
        hashed = hashlib.sha256("\n".join(lines).encode()).hexdigest()
        signature = ("AWS4" + self.credentials["AWS_SECRET_ACCESS_KEY"]).encode()
        for part in [*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashed}"]:
            signature = hmac.digest(signature, part.encode(), "sha256")
        headers["Authorization"] = (f"AWS4-HMAC-SHA256 Credential={self.credentials['AWS_ACCESS_KEY_ID']}/{scope}, "
                                    f"SignedHeaders={names}, Signature={signature.hex()}")
        status, answer = request((url.hostname, url.port), method, quote(path), body, headers)
        assert status < 300, f"{method} {path}: {status} {answer}"
        return answer

    def put(self, key, body):
        self.request("PUT", f"/{self.bucket}/{key}", body)


@contextlib.contextmanager
def s3_service(sts=False):
    """The service that the environment names, or else a new one. Skips the test without Ceph."""
    if VARIABLES[0] in os.environ and not sts:
        yield S3(*(os.environ[name] for name in VARIABLES))
        return
    # The service lives until `cat` reaches the end of its input, so it ends even if this process is killed.
    command = ["env", f"RADOSGW_STS={str(sts).lower()}",
               LAUNCHER, "run", "sh", "-c", f"echo ${' $'.join(VARIABLES)}; exec cat"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as launcher:
        values = launcher.stdout.readline().split()
        if not values and launcher.wait() == SKIPPED:
            sys.exit(SKIPPED)
        assert len(values) == len(VARIABLES), f"{LAUNCHER} did not start the service: {values}"
        yield S3(*values)
