"""Loki's API without some nodes: an answer is complete, or it is an error."""

from loki_client import END, ask, await_true, generated_logs, lines, points, push, run

ALL = '{app=~".+"}'
COUNT = f"sum(count_over_time({ALL}[2h]))"


def check_lost_nodes(db):
    if not db.is_cluster:
        return
    entries = [each._replace(stream={**each.stream, "host": f"h{n % 40}"}) for n, each in enumerate(generated_logs())]
    push(db, entries[::2])
    db.post("/api/v1/cluster/flush", None)
    push(db, entries[1::2])
    survivor = db.metadata_follower(0)

    def answers():
        status, body = ask(survivor, "query", query=COUNT, time=END)
        assert status in (503, 504) or f'"{len(entries)}"]'.encode() in body, (status, body)
        return status == 200

    db.metadata_leader().kill()
    await_true("an answer from two nodes", answers, 120)
    assert [line[:2] for line in lines(survivor, ALL)] == [each[:2] for each in entries]
    assert points(survivor, "query", COUNT, time=END) == {END: {(): len(entries)}}

    next(node for node in db.running() if node is not survivor).kill()
    assert not answers(), "one node cannot know that it has every event"


if __name__ == "__main__":
    run([check_lost_nodes], settings={"cluster.partial_results": True})
