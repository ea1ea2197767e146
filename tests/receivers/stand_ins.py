"""Loopback stand-ins for hosted services. Each refuses what the service's documentation says it refuses."""

import json
import re
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

SECRET = "s3cr3t-of-the-test"


def units(text):
    return len(text.encode("utf-16-le")) // 2


def objects(value):
    """All objects in a JSON value, at any depth."""
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    if isinstance(value, list):
        for child in value:
            yield from objects(child)


def slack(request, body, raw):
    assert len(body["blocks"]) <= 50 and len(raw.decode()) < 13200
    assert "<" not in body["text"], "the notification text is markup"
    for block in body["blocks"]:
        for text in block.get("elements") or [block["text"]]:
            assert 0 < units(text["text"]) <= (150 if block["type"] == "header" else 3000)
            assert text["type"] == "plain_text" or re.fullmatch(r"<https?://[^<>|]+\|Open the search>", text["text"])
    return 200, b"ok"


def teams(request, body, raw):
    assert len(raw) < 14000 and body["type"] == "message"
    assert body["attachments"][0]["contentType"] == "application/vnd.microsoft.card.adaptive"
    assert all(each["type"] == "TextRun" for each in objects(body) if "text" in each), "Markdown is interpreted"
    assert b"{{DATE(" not in raw
    return 202, b""


def discord(request, body, raw):
    assert request.path.endswith("?thread_id=1&wait=true") and body["allowed_mentions"] == {"parse": []}
    (embed,) = body["embeds"]
    sizes = [units(text) for text in (embed["title"], embed["description"], embed["footer"]["text"])]
    assert sizes[0] <= 256 and sizes[1] <= 4096 and sum(sizes) <= 6000
    assert embed["description"].split("```")[::2] == ["", ""], "text outside the code block"
    return 200, b"{}"


def telegram(request, body, raw):
    assert request.path == f"/bot1:{SECRET}/sendMessage" and body["chat_id"] == "-100" and "parse_mode" not in body
    assert 0 < units(body["text"]) <= 4096
    (block,) = [entity for entity in body["entities"] if entity["type"] == "pre"]
    text = body["text"].encode("utf-16-le")
    before, after = text[:2 * block["offset"]], text[2 * (block["offset"] + block["length"]):]
    assert before.decode("utf-16-le").endswith("\n") and after.decode("utf-16-le").startswith("\n")
    assert "@" not in (before + after).decode("utf-16-le"), "a mention"
    return 200, b'{"ok":true}'


def pagerduty(request, body, raw):
    assert len(raw) <= 512_000 and body["routing_key"] == SECRET and 0 < len(body["dedup_key"]) <= 255
    assert body["event_action"] in ("trigger", "resolve")
    if body["event_action"] == "trigger":
        payload = body["payload"]
        assert 0 < len(payload["summary"]) <= 1024 and payload["source"]
        assert payload["severity"] in ("critical", "error", "warning", "info")
    return 202, b'{"status":"success"}'


def webhook(request, body, raw):
    assert request.headers["Authorization"] == f"Bearer {SECRET}" and request.headers["Idempotency-Key"] == body["id"]
    assert body["version"] == "4"
    return 200, b""


# How each asks for a pause of two seconds, which is longer than the first backoff.
THROTTLED = {
    teams: (200, b"Microsoft Teams endpoint returned HTTP error 429", {"Retry-After": "2"}),
    discord: (429, b'{"message": "You are being rate limited.", "retry_after": 2.0}'),
    telegram: (429, b'{"ok":false,"error_code":429,"parameters":{"retry_after":2}}'),
}


class StandIn(ThreadingHTTPServer):
    """`faults` are used up one for each request: "throttle", "hang" or a status."""

    def __init__(self, check):
        super().__init__(("127.0.0.1", 0), Handler)
        self.check = check
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.accepted, self.violations, self.faults = [], [], []
        self.paused_until = 0
        self.released = threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.released.set()
        self.shutdown()
        self.server_close()

    def about(self, word):
        assert not self.violations, self.violations
        return [body for body in self.accepted if word in json.dumps(body)]

    def answer(self, request, raw):
        fault = self.faults.pop(0) if self.faults else None
        if fault == "throttle":
            self.paused_until = time.monotonic() + 2
            return THROTTLED.get(self.check, (429, b"", {"Retry-After": "2"}))
        if fault == "hang":
            self.released.wait()
            return 503, b""
        if fault:
            return fault, f"Cannot POST {request.path}".encode()
        try:
            assert time.monotonic() >= self.paused_until, "sent during the requested pause"
            assert request.headers["Content-Type"] == "application/json"
            body = json.loads(raw.decode())
            answer = self.check(request, body, raw)
        except (AssertionError, LookupError, ValueError) as error:
            self.violations.append((self.check.__name__, repr(error), raw[:2000]))
            return 400, b"invalid"
        self.accepted.append(body)
        return answer


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        self.reply(*self.server.answer(self, self.rfile.read(int(self.headers["Content-Length"]))))

    def do_GET(self):
        self.server.accepted.append(self.path)
        self.reply(200, b"")

    def reply(self, status, body, headers=None):
        try:
            self.send_response(status)
            for name, value in {"Content-Length": len(body), **(headers or {})}.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)
        except ConnectionError:
            pass  # The sender gave up on a hanging request.

    def log_message(self, *_):
        pass
