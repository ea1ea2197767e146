"""Runs `lynxdb import URL` through a relay in front of the target, which can kill it at a chosen batch."""

import signal
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from testbed import request, server_environment


class Relay(ThreadingHTTPServer):
    """Answers with `intercept(handler, forward)`: (status, body), or None to close the connection."""

    def __init__(self, address, intercept, pem=None):
        class Handler(BaseHTTPRequestHandler):
            def relay(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                headers = {name: value for name, value in self.headers.items() if name != "Accept-Encoding"}
                answer = intercept(self, lambda: request(address, self.command, self.path, body, headers, 120))
                if answer:
                    self.send_response(answer[0])
                    self.send_header("Content-Length", str(len(answer[1])))
                    self.end_headers()
                    self.wfile.write(answer[1])

            do_GET = do_POST = do_DELETE = relay

            def log_message(self, *_):
                pass

        super().__init__(("127.0.0.1", 0), Handler)
        if pem:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(pem)
            self.socket = context.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if pem else 'http'}://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Importer(Relay):
    def __init__(self, db):
        super().__init__(db.address(), self.intercept)
        self.db = db
        self.environment = {**server_environment(), "LYNXDB_SERVER": self.url,
                            "XDG_STATE_HOME": db.directory + "/state"}
        self.process = self.fault = None
        self.batches_left = 0

    def intercept(self, handler, forward):
        if "X-LynxDB-Batch-Id" in handler.headers:
            self.batches_left -= 1
            if self.batches_left == 0:
                return self.fault(forward)
        return forward()

    def run(self, *arguments, code=0):
        """Its standard error."""
        with subprocess.Popen([self.db.binary, "import", *map(str, arguments)], env=self.environment,
                              stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as process:
            self.process = process
            try:
                said = process.communicate(timeout=300)[1]
            finally:
                process.kill()
        assert process.returncode == code, said
        return said

    def run_until_killed(self, *arguments, batch, stored):
        def kill(forward):
            if stored:
                forward()
            self.process.kill()

        self.batches_left, self.fault = batch, kill
        self.run(*arguments, code=-signal.SIGKILL)
