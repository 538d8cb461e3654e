"""A network between one browser and the cluster, which a check can break."""

import contextlib
import http.client
import http.server
import threading
import urllib.parse

from ports import free_port


class Network(http.server.ThreadingHTTPServer):
    """A proxy at `url`. Unlike Playwright's routes, it also carries a service worker's requests.

    `state` is "up", "down" (connections close), or "deaf" (requests arrive, but answers hang).
    `edit(path, body)` can replace the body of an answer, and `reroute(path)` the request's path."""

    def __init__(self, target):
        super().__init__(("127.0.0.1", free_port()), Relay)
        self.target = urllib.parse.urlsplit(target).netloc
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.state = "up"
        self.edit, self.reroute = lambda path, body: body, lambda path: path
        self.hidden_headers = ["content-length", "transfer-encoding", "connection"]
        self.changed = threading.Condition()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def set(self, state):
        with self.changed:
            self.state = state
            self.changed.notify_all()

    def __exit__(self, *_):
        self.set("down")
        self.shutdown()
        self.server_close()


class Relay(http.server.BaseHTTPRequestHandler):
    def relay(self):
        network = self.server
        if network.state == "down":
            return
        sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        # Only whole, plain bodies can be edited.
        del self.headers["If-None-Match"], self.headers["Accept-Encoding"]
        with contextlib.closing(http.client.HTTPConnection(network.target, timeout=30)) as node:
            node.request(self.command, network.reroute(self.path), sent or None, dict(self.headers))
            answer = node.getresponse()
            body = network.edit(self.path, answer.read())
        with network.changed:
            if network.state != "up":
                network.changed.wait_for(lambda: network.state != "deaf")
                return
        with contextlib.suppress(ConnectionError):
            self.send_response_only(answer.status)
            for name, value in answer.getheaders():
                if name.lower() not in network.hidden_headers:
                    self.send_header(name, value)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    do_GET = do_POST = do_DELETE = relay
