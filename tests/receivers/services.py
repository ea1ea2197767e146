"""A real Alertmanager and a real SMTP server, on loopback."""

import contextlib
import email
import email.policy
import json
import logging
import ssl
import subprocess
import urllib.request
import warnings
from pathlib import Path

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult
from cluster import await_true, free_ports
from stand_ins import SECRET

logging.getLogger("mail.log").setLevel(logging.CRITICAL)
warnings.filterwarnings("ignore", module="aiosmtpd")


@contextlib.contextmanager
def alertmanager(directory, hook_url):
    """Gives its URL. It forwards what it gets to `hook_url`."""
    (port,) = free_ports(1)
    config = Path(directory, "alertmanager.yml")
    config.write_text(json.dumps({
        "route": {"receiver": "hook", "group_by": ["..."], "group_wait": "0s", "group_interval": "1s"},
        "receivers": [{"name": "hook", "webhook_configs": [{"url": hook_url, "send_resolved": True}]}]}))
    process = subprocess.Popen(
        ["prometheus-alertmanager", f"--config.file={config}", f"--storage.path={directory}/alertmanager",
         f"--web.listen-address=127.0.0.1:{port}", "--cluster.listen-address=", "--log.level=error"])
    url = f"http://127.0.0.1:{port}"
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def is_ready():
        with contextlib.suppress(OSError), direct.open(url + "/-/ready", timeout=5):
            return True

    try:
        await_true("Alertmanager", is_ready)
        yield url
    finally:
        process.kill()
        process.wait()


def certificate(directory):
    path, key = Path(directory, "mail.pem"), Path(directory, "mail.key")
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes",
                    "-subj", "/CN=mail", "-addext", "subjectAltName=IP:127.0.0.1", "-out", path, "-keyout", key],
                   check=True, capture_output=True)
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain(path, key)
    return str(path), context


class MailServer:
    """With `starttls`, it requires that and a login. It knows every recipient but nobody@."""

    def __init__(self, starttls=None, tls=None):
        (port,) = free_ports(1)
        self.url = f"smtp{'s' if tls else ''}://127.0.0.1:{port}"
        self.mails, self.refusals = [], []
        login = {"tls_context": starttls, "require_starttls": True, "auth_required": True, "authenticator": self.log_in}
        self.controller = Controller(self, hostname="127.0.0.1", port=port, ssl_context=tls, ready_timeout=60,
                                     server_hostname="mail", **(login if starttls else {}))

    def __enter__(self):
        self.controller.start()
        return self

    def __exit__(self, *_):
        self.controller.stop()

    @staticmethod
    def log_in(server, session, envelope, mechanism, given):
        return AuthResult(success=(given.login, given.password) == (b"lynxdb", SECRET.encode()), handled=False)

    async def handle_RCPT(self, server, session, envelope, address, options):
        if address.startswith("nobody@"):
            return "550 no such user"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):
        if self.refusals:
            return self.refusals.pop(0)
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        mail.recipients = envelope.rcpt_tos
        self.mails.append(mail)
        return "250 OK"

    def about(self, word):
        return [mail for mail in self.mails if word in mail["Subject"]]
