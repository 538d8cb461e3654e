"""A mock node whose machine can fall silent."""

import contextlib
import ctypes
import http.server
import json
import socket
import socketserver
import struct
import threading

from ports import free_port

# A socket filter whose only instruction is "keep 0 bytes", see socket(7). The kernel then drops
# every packet before TCP sees it, and unlike a firewall this needs no privileges.
SO_ATTACH_FILTER, SO_DETACH_FILTER = 26, 27
DROP_ALL = ctypes.create_string_buffer(struct.pack("HBBI", 0x06, 0, 0, 0))


class Machine(http.server.ThreadingHTTPServer):
    """Answers with its `name` and `fields`. `calls` has the paths that arrived, without `probes`.

    `before_answer(path)` may wait, and may return a status and headers. If it raises `OSError`, the
    connection closes without an answer. `connections` has the one that carried each call."""

    request_queue_size = 64

    def __init__(self, name, address="127.0.0.1", port=None, tls=None):
        super().__init__((address, port or free_port()), Node)
        self.name, self.tls = name, tls
        self.url = f"{'https' if tls else 'http'}://{address}:{self.server_port}"
        self.connections, self.call_ids, self.fields = [], [], {}
        self.calls, self.probes, self.sockets = [], 0, [self.socket]
        self.before_answer = lambda path: None
        self.is_up = threading.Event()
        self.is_up.set()
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def server_bind(self):
        """The base class would ask a name server for the address's name."""
        socketserver.TCPServer.server_bind(self)
        self.server_port = self.server_address[1]

    def finish_request(self, connection, address):
        with contextlib.suppress(OSError):
            if self.tls:
                connection = self.tls.wrap_socket(connection, server_side=True)
            with connection:
                super().finish_request(connection, address)

    def fall_silent(self):
        self.is_up.clear()
        self.set_option(SO_ATTACH_FILTER, struct.pack("HP", 1, ctypes.addressof(DROP_ALL)))

    def come_back(self):
        self.set_option(SO_DETACH_FILTER, 0)
        self.is_up.set()

    def set_option(self, option, value):
        for one in self.sockets:
            with contextlib.suppress(OSError):
                one.setsockopt(socket.SOL_SOCKET, option, value)

    def __exit__(self, *_):
        self.come_back()
        self.shutdown()
        self.server_close()


class Node(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        self.server.sockets.append(self.connection)
        with contextlib.suppress(OSError):
            super().handle()

    def answer(self):
        machine, scripted = self.server, None
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        is_chunked = self.headers["Transfer-Encoding"] == "chunked"
        while is_chunked:
            size = int(self.rfile.readline(), 16)
            self.rfile.read(size + len("\r\n"))
            is_chunked = size > 0
        if self.path in ("/healthz", "/readyz"):
            machine.probes += 1
        else:
            machine.calls.append(self.path)
            machine.connections.append(self.connection)
            machine.call_ids.append(self.headers.get("Holdfast-Call"))
            scripted = machine.before_answer(self.path)
        machine.is_up.wait()
        status, headers = scripted or (200, {})
        fields = ({"code": "no_leader"} if status == 503 else {}) | machine.fields
        body = json.dumps({"node": machine.name, "path": self.path, **fields}).encode()
        self.send_response(status)
        for name, value in {"Content-Type": "application/json", **headers}.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_OPTIONS = do_POST = do_PUT = do_PATCH = answer

    def log_message(self, *_):
        pass
