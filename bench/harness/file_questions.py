"""Questions about the user's own logs, made from what a sample of the file holds."""

import json
import re
from collections import Counter
from datetime import datetime, timedelta
from pathlib import Path

from .logs import lines_from_middle
from .questions import FEW, Question, Shape, captured, contains, count, top, words_of

PROGRAM_FIELDS = ["container", "app", "service", "host"]
# The names of the questions that look for text.
SEARCHES = ["common word", "medium word", "rare word", "any of three words", "phrase", "address", "count by a capture"]

Event = dict[str, str]


def flat_events(lines: list[str]) -> list[Event]:
    """Empty unless all lines are JSON objects with the same string fields, including time, host and message."""
    try:
        events = [json.loads(line) for line in lines]
    except ValueError:
        return []
    is_flat = all(isinstance(event, dict) and event.keys() == events[0].keys() >= {"time", "host", "message"}
                  and all(isinstance(value, str) and name.isidentifier() for name, value in event.items())
                  for event in events)
    return events if is_flat else []


def text_outside_messages(file: Path) -> str:
    """LynxDB searches whole lines and the peers only messages, so these must not be searched for."""
    texts: set[str] = set()
    with file.open("rb") as lines:
        for event in map(json.loads, lines):
            texts.update(event, (str(value) for name, value in event.items() if name not in ("time", "message")))
    return "\n".join(texts).lower()


def commonest(pattern: str, messages: list[str]) -> list[str]:
    """The match that most messages have, if there is any."""
    counts = Counter(found for message in messages for found in sorted(set(re.findall(pattern, message))))
    return [found for found, _ in counts.most_common(1)]


def searchable(messages: list[str], outside: str = "") -> list[str]:
    """In lower case, without the words and addresses that `outside` has."""
    def usable(match: re.Match[str]) -> str:
        return "" if match[0] in outside else match[0]

    return [re.sub(r"[a-z]{6,}|\d+(?:\.\d+){3}", usable, message.lower()) for message in messages]


def searches(lower: list[str], field: str) -> list[Question]:
    common, medium, rare = words_of(lower)
    return [contains("common word", common, field=field), contains("medium word", medium, field=field),
            contains("rare word", rare, field=field), contains("any of three words", common, medium, rare, field=field),
            *(contains("phrase", found, field=field) for found in commonest(r"\b[a-z]{4,} [a-z]{4,}\b", lower)),
            *(contains("address", found, field=field) for found in commonest(r"\b\d+(?:\.\d+){3}\b", lower))]


def five_minutes(event: Event, word: str) -> list[Question]:
    begin = datetime.fromisoformat(event["time"][:19])
    end = begin + timedelta(minutes=5)
    spl, sql = f'earliest="{begin.isoformat()}Z" latest="{end.isoformat()}Z"', f"time >= '{begin}' AND time < '{end}'"
    return [top("5 minutes by host", "host", spl, sql),
            count("5 minutes with a word", f'{spl} "{word}"', f"{sql} AND lower(message) LIKE '%{word}%'"),
            # Of equal times, the peers take any events.
            Question("newest 100 of 5 minutes", f"{spl} | head 100",
                     f"SELECT * FROM logs WHERE {sql} ORDER BY time DESC LIMIT 100", "rows")]


def program_field(file: Path) -> str:
    """The field that names the program of an event."""
    events = flat_events(lines_from_middle(file, 100))
    return next((name for name in PROGRAM_FIELDS if events and name in events[0]), "app")


def shape_of_file(file: Path) -> Shape:
    """Flat JSON events get typed columns, in ClickHouse sorted by program and time. Other logs are one column."""
    lines = lines_from_middle(file, 1000)
    events = flat_events(lines)
    if not events:
        return Shape("line String", searches(searchable(lines), "line"), form="lines")
    program, messages = program_field(file), [event["message"] for event in events]
    lower = searchable(messages, text_outside_messages(file))
    types = {name: FEW for name in events[0]} | {"time": "DateTime64(9, 'UTC')", "message": "String"}
    return Shape(
        ", ".join(f"{name} {kind} CODEC(ZSTD(1))" for name, kind in types.items()),
        [*searches(lower, "message"),
         *(captured("count by a capture", "message", f"{word} ", "[a-z]+")
           for word in commonest(r"\b([a-z]{4,}) [a-z]", messages)),
         top(f"count by {program}", program),
         *five_minutes(events[len(events) // 2], words_of(lower)[0]),
         # Of equal times, the peers take any message.
         Question("latest message by host", "| stats latest(message) by host | sort host",
                  "SELECT host, arg_max(message, time) FROM logs GROUP BY host ORDER BY host", "host")],
        clickhouse_order=f"({program}, time)")
