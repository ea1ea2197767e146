"""Key indexes and summaries never change an answer. SEARCH_SEED chooses other events and questions."""

import os
import random
import sys
from pathlib import Path

import pytest

from random_searches import (END, EVERYTHING, INDEXES, MINUTE, START, Condition, Questions, both, contains, either,
                             equals, loki, make_events, negated, segment_count, send)
from testbed import await_true

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "deletes"))
from delete_support import await_receipt, call, delete, flush  # noqa: E402

SEED = int(os.environ.get("SEARCH_SEED", 1))
STRUCTURES = ["key_index", "summaries"]
SETTINGS = {"storage.row_group_size": 512, "storage.compaction_interval": "0",
            "storage.flush_idle_timeout": "1h"}
ROLES = {"by_label": both(negated(equals("namespace", "mail")), negated(equals("pod", "till"))),
         "by_other_field": Condition("order>300000000000", lambda event: event.fields["order"] > 3 * 10**11)}
ON, OFF = {"query.disabled_shortcuts": []}, {"query.disabled_shortcuts": STRUCTURES}
CACHED = {**ON, "query.result_cache_bytes": "64mb"}


def difference(got, expected):
    if not isinstance(expected, dict):
        return f"{got}, not {expected}"
    return "; ".join(f"{key}: {got.get(key)}, not {expected.get(key)}"
                     for key in {*got, *expected} if got.get(key) != expected.get(key))


class History:
    """A deployment, and the events that it should show."""

    def __init__(self, db, seed, rounds, modes):
        self.db, self.rng, self.rounds, self.modes = db, random.Random(seed), rounds, modes
        self.sent, self.live = [], []
        self.callers = [("root", None, EVERYTHING)]
        for name, condition in ROLES.items():
            assert loki.define_role(db, name, can=["read"], where=condition.text) in (200, 201)
            self.callers.append((name, loki.key_with(db, name), condition))

    def add(self, count, start=START, end=END, hosts=3):
        events = make_events(self.rng, count, start, end, hosts)
        send(self.db, events)
        self.sent += events
        self.live += events

    def hide(self, index, condition):
        self.live = [event for event in self.live if event.index != index or not condition.matches(event)]
        return delete(self.db, index, condition.text)

    def questions(self):
        for name, headers, condition in self.callers:
            maker = Questions(self.rng, self.sent, list(filter(condition.matches, self.live)))
            for _ in range(self.rounds):
                yield from ((name, headers, question) for question in maker.one_of_each_kind())

    def check(self, stage, must_use=STRUCTURES):
        questions, faults = list(self.questions()), []
        assert sum(bool(question.expected) for *_, question in questions) > len(questions) / 2
        for mode in self.modes:
            self.db.reload({"query.result_cache_bytes": 0, **mode})
            before = self.db.shortcuts_taken()
            for caller, headers, question in questions:
                if (got := question.ask(self.db, headers)) != question.expected:
                    faults.append(f"{caller}: {question.text}: {difference(got, question.expected)[:400]}")
            assert not faults, "\n".join([f"{stage}, with {mode}:", *faults[:10]])
            used, disabled = set(self.db.shortcuts_taken() - before), set(mode["query.disabled_shortcuts"])
            assert not used & disabled, (stage, mode, used)
            assert mode is CACHED or set(must_use) - disabled <= used, (stage, mode, used)


def check_history(history, events):
    db = history.db
    history.add(events, START, START + 6 * MINUTE)
    flush(db)
    # The events of one host reach one node, which makes its segments large enough for a summary.
    history.add(17_000, START + 4 * MINUTE, END - 4 * MINUTE, hosts=1)
    flush(db)
    history.add(events, END - 4 * MINUTE, END)
    flush(db)
    history.add(100)
    history.check("segments with and without a summary, and unflushed events")

    flush(db)
    db.restart({"storage.compaction_interval": "1s", "storage.l0_threshold": 16, "storage.l1_threshold": 16})
    await_true("merges", lambda: all(segment_count(db, index) == 1 for index in INDEXES))
    history.check("merged")

    # One delete changes every row group of its index. The other leaves most of them to be copied.
    wide, narrow = history.rng.sample(INDEXES, 2)
    victim = history.rng.choice([event for event in history.live if event.index == narrow])
    deletes = [history.hide(wide, either(equals("pod", "ledger-0"), contains("refused"))),
               history.hide(narrow, contains(str(victim.fields["order"])))]
    history.sent += [victim] * (len(history.sent) // 10)
    history.add(events)  # Later events are not deleted, even if they match.
    flush(db)
    history.check("pending deletes", must_use=["key_index"])

    for entry in deletes:
        call(db.nodes[0], "POST", f"deletes/{entry['id']}/erase")
    for entry in deletes:
        await_receipt(db, entry)
    history.check("finished deletes")


@pytest.mark.deployment(keys=True, settings=SETTINGS)
def test_a_few_questions(db, s3):
    check_history(History(db, SEED, 1, [ON, OFF]), 2000)


@pytest.mark.deployment(keys=True, settings=SETTINGS)
def test_many_questions(db, s3):
    # The result cache answers a query from its third run on.
    modes = [ON, OFF, {"query.disabled_shortcuts": ["summaries"]}, CACHED, CACHED, CACHED]
    check_history(History(db, SEED + len(db.nodes), 4, modes), 10_000)
