"""Reads the head of a segment of version 4 or 5, as docs/formats/segment.md describes it."""

import io


class SegmentHead:
    """`pages`, `key_index` and `summary` are ranges of the file."""

    def __init__(self, segment):
        assert segment.endswith((b"LYNXSEG4", b"LYNXSEG5"))
        begin = len(segment) - 16 - int.from_bytes(segment[-16:-12], "little")
        self._rest = io.BytesIO(segment[begin:-16])
        self._skip_strings(2)  # id, index
        self._varints(2)  # level, rows
        self._rest.read(16)  # times
        self._varint()  # raw bytes
        self._varints(4 * self._varint())  # sources
        self._skip_strings(self._varint())  # column names
        row_groups = self._varint()
        self.has_grouped_stripes = any(rows % 2 for rows in self._varints(3 * row_groups)[::3])
        self.pages = range(self._varint(), begin)
        while row_groups:
            row_groups -= self._varints(4)[0]
        self.key_index, self.summary = self._section(), self._section()
        assert not self._rest.read()

    def _varint(self):
        byte = self._rest.read(1)[0]
        return byte if byte < 128 else byte - 128 + 128 * self._varint()

    def _varints(self, count):
        return [self._varint() for _ in range(count)]

    def _skip_strings(self, count):
        for _ in range(count):
            self._rest.read(self._varint())

    def _section(self):
        offset, size = self._varints(2)
        self._skip_strings(1)
        return range(offset, offset + size)
