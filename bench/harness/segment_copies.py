"""Lets one segment file stand for many objects in S3, each with its own key, id and time range.

A copy differs from the file only in its head (docs/formats/segment.md), to which the times of row groups, chunk
descriptions and the summary are relative. The `_time` chunks are not, so a query that decodes those of a shifted copy
gets the original times.
"""

import io
import os
import re
import socket
import struct
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

from .slow_proxy import SlowProxy

CLUSTER_ID = "c01d" * 8
SEGMENT_PREFIX = f"segments/{CLUSTER_ID}/"
MANIFEST_KEY = f"manifests/{CLUSTER_ID}/{1:020}"
FEATURE_LEVELS = {b"LYNXSEG4": 10, b"LYNXSEG5": 11}  # That write these versions.
PARTITIONS = 30
TRAILER = struct.Struct("<II8s")
TIMES = struct.Struct("<qq")
CRC_POLYNOMIAL, CRC_ONE, CRC_MASK = 0x82F63B78, 0x80000000, 0xFFFFFFFF


def crc_multiply(a: int, b: int) -> int:
    product = 0
    for bit in range(32):
        product ^= b if a & CRC_ONE >> bit else 0
        b = b >> 1 ^ (CRC_POLYNOMIAL if b & 1 else 0)
    return product


CRC_TABLE = [crc_multiply(byte, CRC_ONE >> 8) for byte in range(256)]


def crc_update(state: int, data: bytes) -> int:
    for byte in data:
        state = CRC_TABLE[state & 255 ^ byte] ^ state >> 8
    return state


def encode(*values: int | str) -> bytes:
    """As varints, and strings after their lengths."""
    out = bytearray()
    for value in values:
        number, text = (len(value), value) if isinstance(value, str) else (value, "")
        while number > 127:
            out.append(number & 127 | 128)
            number >>= 7
        out += bytes([number]) + text.encode()
    return bytes(out)


def read_varint(stream: io.BytesIO) -> int:
    byte = stream.read(1)[0]
    return byte if byte < 128 else byte & 127 | read_varint(stream) << 7


class Segment:
    def __init__(self, path: Path) -> None:
        self.file = path.open("rb")
        self.size = path.stat().st_size
        head_bytes, self._crc, magic = TRAILER.unpack(self.read(self.size - TRAILER.size, self.size))
        if magic not in FEATURE_LEVELS:
            raise ValueError(f"{path} is not a segment of version 4 or 5: load the logs again with this binary")
        self.feature_level = FEATURE_LEVELS[magic]
        self.head_offset = self.size - TRAILER.size - head_bytes
        head = io.BytesIO(self.read(self.head_offset, self.size))
        self.id, self.index = (head.read(read_varint(head)).decode() for _ in range(2))
        self._level, self.rows = read_varint(head), read_varint(head)
        self.times = TIMES.unpack(head.read(TIMES.size))
        self._start_crc = crc_update(0, head.getvalue()[:head.tell()])
        # A CRC is linear: a change at the start of the head changes it by that change's own CRC times this factor.
        self._crc_factor = crc_update(CRC_ONE, bytes(head_bytes - head.tell()))

    def read(self, begin: int, end: int) -> bytes:
        return os.pread(self.file.fileno(), end - begin, begin)

    def patches(self, segment_id: str, times: bytes) -> dict[int, bytes]:
        """The bytes to replace, by their offsets. The id must be as long as the original."""
        start = encode(segment_id, self.index, self._level, self.rows) + times
        crc = self._crc ^ crc_multiply(self._start_crc ^ crc_update(0, start), self._crc_factor)
        return {self.head_offset: start, self.size - TRAILER.size + 4: struct.pack("<I", crc)}


class Copy:
    def __init__(self, segment: Segment, number: int, shift_seconds: int) -> None:
        self.segment = segment
        self.number = number
        self.times = TIMES.pack(*(time + shift_seconds * 10**9 for time in segment.times))
        segment_id = str(number).zfill(len(segment.id))
        self.key = f"{SEGMENT_PREFIX}{segment.index}/copies/l2-{segment_id}.a{number}.lsg"
        self._patches = segment.patches(segment_id, self.times)

    def send(self, client: socket.socket, begin: int, end: int) -> None:
        for offset, patch in [*self._patches.items(), (end, b"")]:
            while (count := min(offset, end) - begin) > 0:
                begin += os.sendfile(client.fileno(), self.segment.file.fileno(), begin, count)
            if begin < end and (part := patch[begin - offset:end - offset]):
                client.sendall(part)
                begin += len(part)


def manifest(copies: list[Copy]) -> bytes:
    """A snapshot of format 5 (docs/formats/metadata-log.md). The copies must be numbered from 1."""
    entries, flushed = [], [0] * PARTITIONS
    for copy in copies:
        segment, partition = copy.segment, copy.number % PARTITIONS
        part = encode(partition, flushed[partition], flushed[partition] + segment.rows, segment.rows)
        flushed[partition] += segment.rows
        # The number also stands in for the file's checksum, which only backups and `verify` compare.
        entries.append(encode(copy.number, copy.key, segment.size) + struct.pack("<I", copy.number)
                       + encode(segment.rows, segment.index, 2) + copy.times + encode(1) + part)
    no_nodes, no_replicas = encode(1, 1, 1, 0, 0, 0), bytes(8)
    level = max(copy.segment.feature_level for copy in copies)
    body = b"".join([b"LXM\5", encode(level, 0, 1, CLUSTER_ID), no_nodes, encode(len(copies) + 1, PARTITIONS),
                     *(encode(partition, 1, 1, end, 0) + no_replicas for partition, end in enumerate(flushed)),
                     encode(len(copies)), *entries])
    return body + struct.pack("<I", crc_update(CRC_MASK, body) ^ CRC_MASK)


class CopyingProxy(SlowProxy):
    """Lists and serves the copies under `prefix` itself, and forwards every other request."""

    def __init__(self, endpoint: str, delay_seconds: float, prefix: str, copies: list[Copy]) -> None:
        super().__init__(endpoint, delay_seconds)
        self._listed_prefixes = f"{prefix}/segments/", f"{prefix}/{SEGMENT_PREFIX}"
        self._copies = {f"{prefix}/{copy.key}": copy for copy in copies}

    def _answer(self, head: bytes, client: socket.socket) -> bool:
        method, target, rest = head.decode().split(" ", 2)
        copy = self._copies.get(target.split("/", 2)[-1])
        if method == "GET" and copy and (wanted := re.search(r"(?i)\nrange: *bytes=(\d+)-(\d+)", rest)):
            begin, end = int(wanted[1]), min(int(wanted[2]) + 1, copy.segment.size)
            client.sendall(b"HTTP/1.1 206 Partial Content\r\nContent-Length: %d\r\nContent-Range: bytes %d-%d/%d\r\n"
                           b"\r\n" % (end - begin, begin, end - 1, copy.segment.size), socket.MSG_MORE)
            copy.send(client, begin, end)
            return True
        if method == "HEAD" and copy:
            client.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\nLast-Modified: Sun, 01 Feb 2026 00:00:00 GMT\r\n"
                           b"\r\n" % copy.segment.size)
            return True
        query = {name: values[0] for name, values in parse_qs(urlsplit(target).query).items()}
        if "list-type" not in query or query.get("prefix") not in self._listed_prefixes:
            return False
        body = self._listing(query.get("start-after", ""), int(query.get("max-keys", 1000))).encode()
        client.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
        return True

    def _listing(self, after: str, limit: int) -> str:
        keys = sorted(key for key in self._copies if key > after)
        contents = "".join(f"<Contents><Key>{key}</Key><Size>{self._copies[key].segment.size}</Size>"
                           "<LastModified>2026-02-01T00:00:00.000Z</LastModified></Contents>" for key in keys[:limit])
        more = "true" if len(keys) > limit else "false"
        return f"<ListBucketResult><IsTruncated>{more}</IsTruncated>{contents}</ListBucketResult>"
