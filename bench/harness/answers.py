"""Whether LynxDB and a peer gave the same answer."""

import math
import re
from typing import Any

from .questions import Question

# Beyond these, LynxDB estimates: docs/guide/aggregates.md.
EXACT_DISTINCT_VALUES = 1_000_000
ESTIMATE_TOLERANCE = 0.03


def unescaped(cell: str) -> str:
    return re.sub(r"\\(.)", lambda escape: {"n": "\n", "t": "\t"}.get(escape[1], escape[1]), cell)


def same_cell(ours: Any, theirs: str, may_be_estimate: bool) -> bool:
    if isinstance(ours, (int, float)):
        return math.isclose(ours, float(theirs), rel_tol=ESTIMATE_TOLERANCE if may_be_estimate else 1e-9)
    return bool(ours == unescaped(theirs))


def agree(question: Question, ours: list[dict[str, Any]], theirs: list[list[str]]) -> bool:
    if question.compare == "total":
        total = sum(value for row in ours for value in row.values() if isinstance(value, int))
        return total == sum(int(row[0]) for row in theirs)
    if question.compare == "rows":
        return len(ours) == len(theirs)
    if question.compare:
        ours = [{question.compare: row[question.compare]} for row in ours]
    return len(ours) == len(theirs) > 0 and all(
        same_cell(value, cell, name.startswith(("p50", "p95", "p99")) or (name.startswith("dc") and value > EXACT_DISTINCT_VALUES))
        for row, cells in zip(ours, theirs) for (name, value), cell in zip(row.items(), cells))
