"""JSON lines as requests to Loki's push API: one field is the line, one the time, and the other strings are labels."""

import ctypes
import itertools
import json
import re
from collections import defaultdict
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

PUSH_PATH = "/loki/api/v1/push"
Labels = tuple[tuple[str, str], ...]
Streams = dict[Labels, list[tuple[int, str]]]


def nanoseconds(text: str) -> int:
    fraction = re.search(r"\.(\d{1,9})", text)
    seconds = int(datetime.fromisoformat(re.sub(r"\.\d+", "", text)).timestamp())
    return seconds * 10**9 + (int(fraction[1].ljust(9, "0")) if fraction else 0)


def batches(file: Path, lines_each: int) -> Iterator[Streams]:
    with file.open("rb") as lines:
        while batch := list(itertools.islice(lines, lines_each)):
            streams: Streams = defaultdict(list)
            for event in map(json.loads, batch):
                entry = nanoseconds(event.pop("time")), event.pop("message")
                streams[tuple(label for label in event.items() if isinstance(label[1], str))].append(entry)
            yield streams


def as_json(streams: Streams) -> bytes:
    return json.dumps({"streams": [{"stream": dict(labels), "values": [[str(at), line] for at, line in entries]}
                                   for labels, entries in streams.items()]}, separators=(",", ":")).encode()


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def message_field(number: int, content: bytes) -> bytes:
    return varint(number << 3 | 2) + varint(len(content)) + content


def snappy(data: bytes) -> bytes:
    size = ctypes.c_size_t(32 + len(data) * 7 // 6)
    packed = ctypes.create_string_buffer(size.value)
    if ctypes.CDLL("libsnappy.so.1").snappy_compress(data, ctypes.c_size_t(len(data)), packed, ctypes.byref(size)):
        raise RuntimeError("snappy cannot compress the request")
    return packed.raw[:size.value]


def as_protobuf(streams: Streams) -> bytes:
    def entry(at: int, line: str) -> bytes:
        time = b"\x08" + varint(at // 10**9) + b"\x10" + varint(at % 10**9)
        return message_field(2, message_field(1, time) + message_field(2, line.encode()))

    def stream(labels: Labels) -> bytes:
        text = ", ".join(f"{name}={json.dumps(value, ensure_ascii=False)}" for name, value in labels)
        return message_field(1, f"{{{text}}}".encode()) + b"".join(itertools.starmap(entry, streams[labels]))

    return snappy(b"".join(message_field(1, stream(labels)) for labels in streams))
