"""A server that lets a test decide about every byte of an answer."""

import collections
import contextlib
import http.client
import json
import os
import select
import socket
import socketserver
import threading

from ports import free_port

Request = collections.namedtuple("Request", "method path headers body")


class Server(socketserver.ThreadingTCPServer):
    """Calls `serve(request, connection)` for one request, and closes the connection."""

    allow_reuse_address = daemon_threads = True
    request_queue_size = 64

    def __init__(self, serve, tls=None, port=None):
        port = port or free_port()
        super().__init__(("127.0.0.1", port), None)
        self.serve, self.tls = serve, tls
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{port}"
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def finish_request(self, connection, _address):
        with contextlib.suppress(OSError), contextlib.ExitStack() as stack:
            if self.tls:
                connection = stack.enter_context(self.tls.wrap_socket(connection, server_side=True))
            stream = stack.enter_context(connection.makefile("rb"))
            if line := stream.readline().decode().split():
                fields = http.client.parse_headers(stream).items()
                headers = {name.lower(): value for name, value in fields}
                body = stream.read(int(headers.get("content-length", 0)))
                self.serve(Request(line[0], line[1], headers, body), connection)

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Unanswered:
    """The connections of attempts that a server has left without an answer."""

    def __init__(self):
        self.copies, self.overlap_count = [], 0

    def add(self, connection):
        self.copies.append(socket.socket(fileno=os.dup(connection.fileno())))

    def count_overlaps(self):
        """Call this when an attempt arrives. It counts the earlier ones that are still open."""
        while self.copies:
            with self.copies.pop() as copy:
                poll = select.poll()
                poll.register(copy, select.POLLRDHUP)
                self.overlap_count += not poll.poll(0)


def answer(status, body=b"", content_type="application/json", **headers):
    """The bytes of an answer. A `body` that isn't bytes is sent as JSON."""
    content = body if isinstance(body, bytes) else json.dumps(body).encode()
    headers |= {"Content_Type": content_type, "Content_Length": len(content), "Connection": "close"}
    lines = "".join(f"{name.replace('_', '-')}: {value}\r\n" for name, value in headers.items())
    return f"HTTP/1.1 {status} Status\r\n{lines}\r\n".encode() + content


def forward(request, node):
    """The bytes of the node's answer to the request."""
    with contextlib.closing(http.client.HTTPConnection(node.removeprefix("http://"))) as link:
        link.request(request.method, request.path, request.body or None,
                     request.headers | {"accept-encoding": "identity"})
        response = link.getresponse()
        headers = {name: value for name, value in response.getheaders()
                   if name in ("Retry-After", "Holdfast-Warning")}
        return answer(response.status, response.read(), response.getheader("Content-Type", ""),
                      **headers)
