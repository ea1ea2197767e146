"""What the commands do, in pipe mode and on servers alike. Each check takes a lookup_support.Place."""

import collections
import fnmatch
import functools
import ipaddress
import itertools
import random
from concurrent.futures import ThreadPoolExecutor

from lookup_support import csv_text

USERS = "user,team,floor\namy,red,1\nAmy,blue,2\nbob,red,\nbob,green,3\n"
VISITS = [{"host": "web-1", "user": "amy"}, {"host": "web-2", "user": "bob", "team": "own"},
          {"host": "web-1", "user": "amy"}, {"host": "web-2", "team": "kept"}]


def matches_and_outputs(place):
    place.put("users", USERS)
    events = place.load(VISITS)
    both = ["red", "green"]
    for lookup, teams in {"users user OUTPUT team": ["red", both, "red", "kept"],
                          "users.csv user": ["red", both, "red", "kept"],
                          "users user outputnew team": ["red", "own", "red", "kept"],
                          "users on user": ["red", "own", "red", "kept"],
                          "max=1 users user OUTPUT t*": ["red", "red", "red", "kept"],
                          "users nocase(user) output team": [["red", "blue"], both, ["red", "blue"], "kept"]}.items():
        assert place.values(f"{events} | lookup {lookup} | table team") == [[team] for team in teams], lookup
    assert place.values(f"{events} | lookup users user OUTPUT floor AS storey | table storey") == [
        [1], [[3]], [1], [None]]
    assert "may not line up" in place.hints(f"{events} | lookup users user | table team, floor")
    # Columns that only the table knows reach later commands, and the result.
    assert place.rows(f"{events} | stats count by user | lookup max=1 users user | where floor=1") == [
        {"user": "amy", "count": 2, "team": "red", "floor": 1}]
    assert place.values(f"{events} | lookup users user OUTPUT team | search team=green | table user") == [["bob"]]
    assert place.values(f"{events} | search [inputlookup users where team=green | fields user] | stats count") == [[1]]
    assert place.values(f"$seen = {events} | stats count AS n by host; {events} | lookup $seen host | head 1"
                        " | table n") == [[2]]
    place.refuses(f"{events} | lookup user user", "no lookup table 'user'", "users")
    place.refuses(f"{events} | lookup users user OUTPUT teem", "no column 'teem'", "team")
    place.refuses(f'{events} | lookup "../users" user', "invalid table name")


def reads_tables(place):
    place.put("users", USERS)
    assert place.rows("| inputlookup users where team=red") == [
        {"user": "amy", "team": "red", "floor": 1}, {"user": "bob", "team": "red", "floor": None}]
    assert place.values("| inputlookup start=1 max=2 users.csv | table team") == [["blue"], ["red"]]
    assert place.values("| from inputlookup:users | stats count") == [[4]]
    assert place.values("| inputlookup users | head 1 | inputlookup users append=t where floor>2 | table team") == [
        ["red"], ["green"]]
    place.refuses("| inputlookup absent", "no lookup table 'absent'")
    assert "no lookup table 'absent'" in place.hints("| inputlookup strict=false absent")
    assert place.rows("| inputlookup absent", dialect="splunk") == []
    texts = ["007", "1e5", "-0", "1.", "+1", "12345678901234567890", "a,b", 'say "x"', 'back\\"slash',
             "two\nlines", " x"]
    place.put("cells", csv_text([["v", "n"], *([text, 1] for text in texts + ["-12", "1.50", "true", ""])]))
    expected = [[value] for value in texts + [-12, 1.5, True, None]]
    assert place.values("| inputlookup cells | table v | outputlookup cells2") == expected
    assert place.values("| inputlookup cells2") == expected


@functools.cache
def network(text):
    return ipaddress.ip_network(text, strict=False)


@functools.cache
def cell_matches(mode, cell, value):
    if cell == "" or value is None:
        return False
    if mode == "CIDR":
        return network(value).network_address in network(cell)
    if mode == "WILDCARD":
        return fnmatch.fnmatchcase(value, cell)
    return cell.lower() == value.lower() if mode == "NOCASE" else cell == str(value)


def agrees_with_a_nested_loop(place):
    rng = random.Random(31)

    def word(letters):
        return "".join(rng.choices(letters, k=rng.randint(1, 4)))

    def address():
        return rng.choice([f"10.{rng.randrange(3)}.{rng.randrange(256)}.1", f"2001:db8:{rng.randrange(8):x}::1"])

    cells = {"": lambda: str(rng.randrange(12)), "NOCASE": lambda: word("äÄb"), "WILDCARD": lambda: word("ab*"),
             "CIDR": lambda: rng.choice([address(), f"{address()}/{rng.choice([0, 15, 16, 19, 32])}"])}
    values = {"": lambda: rng.choice([int, str])(rng.randrange(14)), "NOCASE": cells["NOCASE"],
              "WILDCARD": lambda: word("ab"), "CIDR": address}
    table = [{"id": n, **{mode: "" if rng.random() < 0.05 else cell() for mode, cell in cells.items()}}
             for n in range(90)]
    place.put("mixed", csv_text([["id", *(f"c{mode}" for mode in cells)], *(row.values() for row in table)]))
    events = [{f"f{mode}": rng.choice([None, [make(), make()]] + [make()] * 6) for mode, make in values.items()}
              for _ in range(70)]
    start = place.load(events)
    combinations = [(mode,) for mode in cells] + [("", "NOCASE"), ("WILDCARD", ""),
                                                  ("CIDR", "WILDCARD"), ("WILDCARD", "CIDR")]
    lookups = []
    for number, (modes, most) in enumerate(itertools.product(combinations, (1, 7))):
        keys = ", ".join((f"{mode}(c{mode})" if mode else "c") + f" AS f{mode}" for mode in modes)
        lookups.append((f"o{number}", modes, most, f"| lookup max={most} mixed {keys} OUTPUT id AS o{number}"))
    rows = place.rows(f"{start} {' '.join(text for *_, text in lookups)} | table o*")
    assert len(rows) == len(events)
    for (event, row), (output, modes, most, text) in itertools.product(zip(events, rows), lookups):
        listed = {mode: event[f"f{mode}"] if isinstance(event[f"f{mode}"], list) else [event[f"f{mode}"]]
                  for mode in modes}
        found = [each for each in table
                 if all(any(cell_matches(mode, each[mode], value) for value in listed[mode]) for mode in modes)]
        if "CIDR" in modes:
            found.sort(key=lambda each: -network(each["CIDR"]).prefixlen)
        ids = [each["id"] for each in found[:most]]
        assert row[output] == (ids if len(ids) > 1 else ids[0] if ids else None), (text, event, row[output], ids)


def joins_a_table_of_many_blocks(place):
    rng = random.Random(32)
    owners = {f"key-{n}": f"team {rng.randrange(9)}" for n in range(40_000)}
    rows = [[key, "a\n" * (len(key) == 7), owner] for key, owner in owners.items()]
    place.put("large", csv_text([["key", "note", "owner"], *rows]))
    events = [{"host": f"web-{n % 16}", "key": f"key-{rng.randrange(44_000)}"} for n in range(3000)]
    source = place.load(events).removesuffix(" | sort _time")
    counts = place.values(f"{source} | lookup large key | stats count by owner")
    assert dict(counts) == collections.Counter(owners.get(event["key"]) for event in events)
    assert place.values("| inputlookup start=39999 large | table key") == [["key-39999"]]


def writes_tables(place):
    events = place.load(VISITS)

    def after(command, rows):
        place.rows(f'| makeresults format=csv data="{rows}" | outputlookup {command}')
        return place.values("| inputlookup state")

    assert place.rows(f"{events} | stats count by user | where count>1 | outputlookup busy") == [
        {"user": "amy", "count": 2}]
    assert place.rows("| inputlookup busy.csv") == [{"user": "amy", "count": 2}]
    assert after("state append=t", r"k,v\na,1\nb,2") == [["a", 1], ["b", 2]]
    assert after("append=true state max=1", r"w,k\nx,c\ny,d") == [["a", 1, None], ["b", 2, None], ["c", None, "x"]]
    assert after("key_field=k state", r"k,v\nb,3\ne,4\nb,5") == [
        ["a", 1, None], ["b", 5, None], ["c", None, "x"], ["e", 4, None]]
    assert after("state", r"k\nz") == [["z"]]
    nothing = f"{events} | where user=\"nobody\" | table k | outputlookup"
    assert "unchanged" in place.hints(f"{nothing} override_if_empty=false state")
    assert place.values("| inputlookup state") == [["z"]]
    assert "now empty" in place.hints(f"{nothing} state") and place.rows("| inputlookup state") == []
    assert len(place.rows(f"{events} | lookup state k AS user")) == 4
    assert "not created" in place.hints(f"{nothing} create_empty=false never")
    # A later command cannot cut the write short, and a failure anywhere cancels it.
    assert place.rows(f"{events} | eval pair=mvappend(host, 1) | outputlookup copy | head 0") == []
    copied = place.rows("| inputlookup copy | eval t=typeof(_time)")
    assert len(copied) == 4 and copied[0] == {"_time": "2026-01-15T10:00:00Z", "host": "web-1", "pair": ["web-1", 1],
                                              "team": None, "user": "amy", "t": "timestamp"}, copied
    place.refuses(f"{events} | outputlookup never | append [inputlookup absent]", "absent")
    place.refuses(f"{events} | stats count | outputlookup never | compare 1h", "twice")
    place.refuses("| inputlookup never", "no lookup table")


def times_and_lists_survive(place):
    events = place.load(VISITS)
    place.rows(f'{events} | eval user=mvappend(user, "all") | stats min(_time) AS first, max(_time) AS last,'
               " values(user) AS users, list(_time) AS times by host | outputlookup seen")
    assert place.values("| inputlookup seen | where last > 1700000000 AND now() - last > 0 | sort host"
                        " | eval n=last - first, t=typeof(mvindex(times, 0)) | table n, t") == [[2, "timestamp"]] * 2
    assert place.values("| inputlookup seen | search users=amy | table host, users") == [["web-1", ["all", "amy"]]]
    assert place.values(f"{events} | stats max(_time) AS first by host | inputlookup append=t seen"
                        " | stats min(first) by host | sort host") == [
        ["web-1", "2026-01-15T10:00:00Z"], ["web-2", "2026-01-15T10:00:01Z"]]
    assert place.values(f"{events} | lookup seen host OUTPUT first | eval n=_time - first | table n") == [
        [0], [0], [2], [2]]
    for key in ("first", "NOCASE(first)"):
        assert place.values(f'| makeresults | eval first="2026-01-15T10:00:01Z" | lookup seen {key} OUTPUT host'
                            " | table host") == [["web-2"]], key
    types = {"2026-01-15T10:00:00.5Z": "timestamp", "1768471200": "int", "2026-01-15T10:00:00.000Z": "string",
             "2026-13-15T10:00:00Z": "string", '["a\\"",1.50,true]': "list", "[1, 2]": "string", "[]": "string",
             "[null]": "string", "[[1]]": "string", '[{"a":1}]': "string", "[x]": "string"}
    place.put("typed", csv_text([["v", "n"], *([text, 1] for text in types)]))
    assert dict(place.values('| inputlookup typed | eval text=v."", type=typeof(v) | table text, type')) == types


def concurrent_appends_lose_nothing(place):
    with ThreadPoolExecutor(6) as pool:
        list(pool.map(lambda n: place.rows(f"| makeresults | eval n={n} | table n | outputlookup append=t log"),
                      range(12)))
    assert sorted(place.values("| inputlookup log")) == [[n] for n in range(12)]


def locates_addresses(place):
    addresses = ["192.0.2.9", "2001:db8::1", "10.0.0.1", "not one", None, ["192.0.2.1", "2001:db8::2"]]
    events = place.load([{"host": f"web-{n}", "ip": address} for n, address in enumerate(addresses)])
    assert place.values(f"{events} | iplocation ip | table City, Region, Country, lat, lon") == [
        ["Munich", "Bavaria", "Germany", 48.1, 11.5], [None, None, "Norway", None, None], *[[None] * 5] * 3,
        [["Munich"], ["Bavaria"], ["Germany", "Norway"], [48.1], [11.5]]]
    assert place.values(f"{events} | head 1 | iplocation ip prefix=g_ allfields=t lang=de,en | table g_*") == [
        ["München", "Europe", "Deutschland", 7, "Bavaria", "Europe/Berlin", 48.1, 11.5]]
    counts = place.values(events.removesuffix(" | sort _time") + " | iplocation lang=code ip | stats count by Country")
    assert dict(counts) == {"DE": 2, "NO": 2, None: 3}


CHECKS = [matches_and_outputs, reads_tables, agrees_with_a_nested_loop, joins_a_table_of_many_blocks, writes_tables,
          times_and_lists_survive, concurrent_appends_lose_nothing, locates_addresses]
