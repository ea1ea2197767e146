"""Everyday questions in both languages get the same answers from segments, with every shortcut, as from
memory with none. SEARCH_SEED chooses other logs and questions."""

import os
import random
import sys
from pathlib import Path

import pytest

from ordinary_questions import INDEX, Questions, make_entries, send
from random_searches import END, MINUTE, START, loki, segment_count
from testbed import await_true

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "deletes"))
from delete_support import await_receipt, call, delete, flush  # noqa: E402

SEED = int(os.environ.get("SEARCH_SEED", 1))
SETTINGS = {"storage.compaction_interval": "0", "storage.flush_idle_timeout": "1h", "query.result_cache_bytes": 0,
            "loki.labels": ["app", "host", "pod"]}
ROLES = {"rows": {"where": "NOT pod=cart-1"}, "hidden": {"where": "NOT app=agent", "hide": ["user", "path"]}}


class History:
    def __init__(self, db, seed, rounds):
        self.db, self.rng, self.rounds = db, random.Random(seed), rounds
        self.live, self.asked = [], []
        self.callers = {"root": None}
        for name, role in ROLES.items():
            assert loki.define_role(db, name, can=["read"], **role) in (200, 201)
            self.callers[name] = loki.key_with(db, name)

    def add(self, entries):
        send(self.db, entries)
        self.live += entries

    def ask_without_shortcuts(self):
        self.db.reload({"query.disabled_shortcuts": ["all"]})
        maker, self.asked = Questions(self.rng, self.live), []
        for question in (each for _ in range(self.rounds) for each in maker.one_of_each_kind()):
            caller = "root" if question.expected else self.rng.choice(["root", *self.callers])
            answer = question.ask(self.db, self.callers[caller])
            assert not question.expected or answer == question.expected(self.live), question.text
            self.asked.append((caller, question, answer))
        assert sum(bool(answer) for *_, answer in self.asked) > len(self.asked) / 2
        self.db.reload({"query.disabled_shortcuts": []})

    def check(self, stage):
        faults = []
        for caller, question, expected in self.asked:
            if (got := question.ask(self.db, self.callers[caller])) != expected:
                surplus, missing = [x for x in got if x not in expected], [x for x in expected if x not in got]
                faults.append(f"{caller}: {question.text}\n  surplus: {surplus!s:.400}\n  missing: {missing!s:.400}")
        assert not faults, "\n".join([f"{stage}: {len(faults)} wrong answers", *faults[:8]])


def bytes_read(db, text):
    return db.post("/api/v1/query", {"q": text})["meta"]["stats"]["bytes_read"]


def check_history(history, count):
    db, rng = history.db, history.rng
    history.add(make_entries(rng, count, START, START + 12 * MINUTE))
    history.add(rng.sample(history.live, 40))
    history.ask_without_shortcuts()
    history.check("in memory")
    flush(db)
    history.check("flushed")
    rounded, exact = (bytes_read(db, f"took>0 | timechart span=1m max({field})") for field in ("took", "_time"))
    assert exact - rounded > count, "the row groups are too small for the buckets of whole blocks"

    # Copies lie in another segment, and in memory.
    history.add(make_entries(rng, count // 2, START + 11 * MINUTE, END) + rng.sample(history.live, 40))
    flush(db)
    history.add(rng.sample(history.live, 10))
    history.ask_without_shortcuts()
    history.check("overlapping segments")
    flush(db)
    db.restart({"storage.compaction_interval": "1s", "storage.l0_threshold": 16, "storage.l1_threshold": 16})
    await_true("merges", lambda: segment_count(db, INDEX) == 1)
    history.check("merged")

    pending = delete(db, INDEX, '"refused" OR pod=edge-0')
    gone = {entry for entry in history.live if "refused" in entry.line or ("pod", "edge-0") in entry.labels}
    history.live = [entry for entry in history.live if entry not in gone]
    history.add(rng.sample(sorted(gone), 20))  # A later copy of a deleted entry counts.
    flush(db)
    history.ask_without_shortcuts()
    history.check("a pending delete")
    call(db.nodes[0], "POST", f"deletes/{pending['id']}/erase")
    await_receipt(db, pending)
    history.check("erased")


@pytest.mark.deployment(keys=True, settings=SETTINGS)
def test_a_few_questions(db, s3):
    check_history(History(db, SEED + len(db.nodes), 1), 20_000)


@pytest.mark.deployment(keys=True, settings=SETTINGS)
def test_many_questions(db, s3):
    check_history(History(db, SEED + 10 * len(db.nodes), 8), 50_000)
