"""Searches data directories and buckets for a text, decoding segments, logs and caches."""
import json
import subprocess


def find_text(binary, text, *locations, flags=(), env=None):
    """The names of the files that hold `text`.

    A location is a file, a directory or s3://BUCKET/PREFIX. A bucket needs flags=["--endpoint", URL]
    and credentials in `env`.
    """
    done = subprocess.run([binary, "verify", "--find", text, "--format", "ndjson", *flags, *map(str, locations)],
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, env=env, timeout=300)
    found = [json.loads(line)["file"] for line in done.stdout.splitlines()]
    assert done.returncode == (1 if found else 8 if "could not be decoded, so" in done.stderr else 0), done.stderr
    return found
