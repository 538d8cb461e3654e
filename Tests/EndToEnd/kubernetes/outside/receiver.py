"""Prints the webhooks that it receives."""

import http.server


class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        print(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.send_response(204)
        self.end_headers()


http.server.HTTPServer(("", 80), Receiver).serve_forever()
