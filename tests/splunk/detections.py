"""Thirty detections in the style that Sigma rules have after conversion for Splunk.

Each has the search, and what it means as a Python function of one event, or of all of them. The events are drawn from
values that match, and from near misses: another case, a longer word, a neighbouring network, a missing field.
"""

import collections
import ipaddress
import random
import re

VALUES = {
    "process": {
        "EventID": [1, 1, 4688, 10, 11],
        "Image": [r"C:\Windows\System32\cmd.exe", r"C:\WINDOWS\system32\CMD.EXE", r"C:\Tools\notcmd.exe",
                  r"C:\Windows\System32\certutil.exe", r"C:\temp\new\run.exe", r"C:\Users\amy\AppData\svchost.exe",
                  r"C:\Windows\System32\svchost.exe", r"C:\Program Files (x86)\Shell\powershell.exe"],
        "ParentImage": [r"C:\Office\winword.exe", r"C:\Office\EXCEL.EXE", r"C:\Windows\explorer.exe",
                        r"C:\Office\winword.exe.bak", None],
        "CommandLine": ["certutil -urlcache -f http://x.example/a", "certutil -verify a.cer", "powershell -enc QUJD",
                        "powershell -Encoding utf8", "vssadmin delete shadows /all", "vssadmin list shadows",
                        'cmd /c "net user eve /add"', "net user", "reg save HKLM\\SAM out", "run MiniDump",
                        "run minidump", None],
        "User": ["CORP\\amy", "NT AUTHORITY\\SYSTEM", "CORP\\web$", "", None],
        "Granted Access": ["0x1010", "0x1410", "0x10100", None],
    },
    "flow": {
        "src": ["10.1.2.3", "10.255.0.9", "100.1.2.3", "172.31.0.1", "172.32.0.1", "192.168.4.4", "fd00::7", None],
        "dest": ["10.0.0.5", "198.51.100.7", "198.51.101.7", "192.168.0.1", "2001:db8::1", None],
        "dest_port": [22, 53, 443, 3389, "3389", 4444, 33890],
        "bytes_out": [0, 900, "25000", 10000, 9_000_000, None],
        "query": ["a.tunnel.example", "tunnel.example.org", "x" * 44 + ".example", None],
    },
    "auth": {
        "message": ["Failed password for root", "failed password for amy", "Unfailed passwords checked",
                    "Accepted password for amy", "sudo: amy ran /bin/sh", "pseudo terminal opened", "sudoers edited"],
        "account": ["root", "amy", "Amy", "bob", "svc-backup", None],
        "src": [f"203.0.113.{n}" for n in range(1, 30)],
    },
    "cloud": {
        "eventName": ["ConsoleLogin", "StopLogging", "DeleteTrail", "PutBucketPolicy", "AuthorizeIngress"],
        "userIdentity": [{"type": "Root"}, {"type": "IAMUser", "mfa": "No"}, {"type": "IAMUser", "mfa": "Yes"}],
        "errorCode": ["AccessDenied", None, None],
        "rules": [[{"cidr": "0.0.0.0/0", "port": 22}],
                  [{"cidr": "10.0.0.0/8", "port": 443}, {"cidr": "::/0", "port": 22}],
                  [{"cidr": "10.0.0.0/8", "port": 220}], None],
        "groups": [["admin", "dev"], ["administrators"], None],
    },
}


def events(count=1200):
    chance = random.Random(57)
    for number in range(count):
        kind = chance.choice(list(VALUES))
        drawn = {name: chance.choice(values) for name, values in VALUES[kind].items()}
        yield {"n": number, "kind": kind, **{name: value for name, value in drawn.items() if value is not None}}


def low(event, name):
    return str(event.get(name, "\0")).lower()


def inside(event, name, *networks):
    return name in event and any(ipaddress.ip_address(event[name]) in ipaddress.ip_network(net) for net in networks)


def has_words(event, words):
    text = re.findall("[a-z0-9]+", low(event, "message"))
    return any(text[i:i + len(words.split())] == words.split() for i in range(len(text)))


PRIVATE = ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")

BY_EVENT = [
    (r'EventID=1 Image="*\\cmd.exe"', lambda e: e.get("EventID") == 1 and low(e, "Image").endswith("\\cmd.exe")),
    (r'ParentImage="*\\winword.exe" OR ParentImage="*\\excel.exe" Image="*\\cmd.exe" OR Image="*\\powershell.exe"',
     lambda e: low(e, "ParentImage").endswith(("\\winword.exe", "\\excel.exe"))
     and low(e, "Image").endswith(("\\cmd.exe", "\\powershell.exe"))),
    (r'Image="*\\certutil.exe" CommandLine IN ("*urlcache*", "*-decode*")',
     lambda e: low(e, "Image").endswith("\\certutil.exe") and "urlcache" in low(e, "CommandLine")),
    ('CommandLine=*" -enc "*', lambda e: " -enc " in low(e, "CommandLine")),
    ('CommandLine="vssadmin"* CommandLine=*"delete"* CommandLine=*"/all"',
     lambda e: low(e, "CommandLine") == "vssadmin delete shadows /all"),
    (r'Image="C:\temp\new\*"', lambda e: low(e, "Image").startswith("c:\\temp\\new\\")),
    (r'Image="*\\svchost.exe" NOT Image IN ("C:\\Windows\\System32\\*" "C:\\Windows\\SysWOW64\\*")',
     lambda e: low(e, "Image").endswith("\\svchost.exe") and not low(e, "Image").startswith("c:\\windows\\")),
    (r'CommandLine="*\"net user * /add\"*"', lambda e: '"net user eve /add"' in low(e, "CommandLine")),
    (r'CommandLine=*HKLM\\SAM*', lambda e: "hklm\\sam" in low(e, "CommandLine")),
    ('CommandLine=CASE("*MiniDump*")', lambda e: "MiniDump" in e.get("CommandLine", "")),
    ('EventID=10, "Granted Access" IN (0x1010, 0x1410)',
     lambda e: e.get("EventID") == 10 and e.get("Granted Access") in ("0x1010", "0x1410")),
    ('EventID=4688 User!="*$" User!="" User!="NT AUTHORITY\\\\*"',
     lambda e: e.get("EventID") == 4688 and e.get("User") == "CORP\\amy"),
    ('EventID=4688 NOT User="*$"', lambda e: e.get("EventID") == 4688 and not e.get("User", "").endswith("$")),
    (r'Image="C:\\Program Files (x86)\\*" NOT ParentImage=*',
     lambda e: low(e, "Image").startswith("c:\\program files (x86)\\") and "ParentImage" not in e),
    (r'kind=process | regex CommandLine="(?i)\s-enc(odedcommand)?\s"', lambda e: " -enc " in low(e, "CommandLine")),
    ("kind=process | where NOT like(ParentImage, \"%explorer.exe\") AND 'Granted Access'=\"0x1410\"",
     lambda e: not e.get("ParentImage", "").endswith("explorer.exe") and e.get("Granted Access") == "0x1410"),
    ('dest_port=3389 NOT src IN ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")',
     lambda e: low(e, "dest_port") == "3389" and not inside(e, "src", *PRIVATE)),
    ("src=10.0.0.0/8 dest=198.51.100.0/24 OR dest=2001:db8::/32",
     lambda e: inside(e, "src", "10.0.0.0/8") and inside(e, "dest", "198.51.100.0/24", "2001:db8::/32")),
    ("bytes_out>10000 dest!=10.0.0.0/8 dest!=192.168.0.0/16",
     lambda e: int(e.get("bytes_out", 0)) > 10000 and "dest" in e and not inside(e, "dest", *PRIVATE)),
    ('dest_port=53 | where len(query)>50 OR like(query, "%.tunnel.example")',
     lambda e: e.get("dest_port") == 53
     and (len(e.get("query", "")) > 50 or low(e, "query").endswith(".tunnel.example"))),
    ('"failed password" NOT account=svc*',
     lambda e: has_words(e, "failed password") and not low(e, "account").startswith("svc")),
    ("sudo OR accepted kind::auth", lambda e: has_words(e, "sudo") or has_words(e, "accepted")),
    ('eventName=ConsoleLogin userIdentity.type=Root OR userIdentity.mfa=No NOT errorCode=*',
     lambda e: e.get("eventName") == "ConsoleLogin" and e["userIdentity"].get("mfa") != "Yes" and "errorCode" not in e),
    ("eventName=AuthorizeIngress rules{}.port=22",
     lambda e: e.get("eventName") == "AuthorizeIngress" and any(rule["port"] == 22 for rule in e.get("rules", []))),
    ("eventName IN (StopLogging DeleteTrail) groups{}=admin | where 'userIdentity.type'!=\"Root\"",
     lambda e: e.get("eventName") in ("StopLogging", "DeleteTrail") and "admin" in e.get("groups", [])
     and e["userIdentity"]["type"] != "Root"),
]


def failures(all_events):
    return [event for event in all_events if has_words(event, "failed password")]


def brute_force(all_events):
    counts = collections.Counter(event["src"] for event in failures(all_events))
    return [event for event in failures(all_events) if counts[event["src"]] >= 4]


def spraying(all_events):
    accounts = collections.defaultdict(set)
    for event in failures(all_events):
        accounts[event["src"]] |= {event["account"]} if "account" in event else set()
    return [event for event in failures(all_events) if len(accounts[event["src"]]) >= 3]


def success_after_failure(all_events):
    pairs = {(event["src"], low(event, "account")) for event in failures(all_events) if "account" in event}
    return [event for event in all_events
            if has_words(event, "accepted") and (event["src"], low(event, "account")) in pairs]


def unusual_volume(all_events):
    sizes = [int(event["bytes_out"]) for event in all_events if "bytes_out" in event]
    return [event for event in all_events if int(event.get("bytes_out", 0)) > 2 * sum(sizes) / len(sizes)]


def first_of_each_account(all_events):
    first = {}
    for event in all_events:
        if has_words(event, "sudo") and "account" in event:
            first.setdefault(event["account"], event)
    return list(first.values())


OF_ALL_EVENTS = [
    ('"failed password" | eventstats count AS tries by src | where tries>=4', brute_force),
    ('"failed password" | join src [search "failed password" | stats dc(account) AS accounts by src]'
     ' | where accounts>=3', spraying),
    ('accepted [search "failed password" account=* | fields src account]', success_after_failure),
    ("kind=flow | where bytes_out > 2 * [search kind=flow | stats avg(bytes_out) AS usual | return $usual]",
     unusual_volume),
    ("sudo | dedup account sortby n", first_of_each_account),
]


def expected(all_events):
    """Each search with the numbers of the events that it must find."""
    for search, matches in BY_EVENT:
        yield search, [event["n"] for event in all_events if matches(event)]
    for search, pick in OF_ALL_EVENTS:
        yield search, sorted(event["n"] for event in pick(all_events))
