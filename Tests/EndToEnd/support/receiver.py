"""A shop's receiver of webhooks, which verifies them with the Python client."""

import contextlib
import http.server
import threading

import holdfast


class Receiver(http.server.ThreadingHTTPServer):
    """Keeps the messages that it accepts. It rejects the types in `rejected`."""

    def __init__(self, address, secret):
        super().__init__(address, Handler)
        self.secret, self.messages, self.rejected = secret, [], set()
        self.status_of_forgeries = 400

    @contextlib.contextmanager
    def serving(self):
        with self:
            threading.Thread(target=self.serve_forever, daemon=True).start()
            try:
                yield self
            finally:
                self.shutdown()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        try:
            message = holdfast.verify_webhook(self.server.secret, body, self.headers)
            status = 500 if message["type"] in self.server.rejected else 204
        except holdfast.InvalidWebhook:
            status = self.server.status_of_forgeries
        if status == 204:
            self.server.messages.append(message)
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass
