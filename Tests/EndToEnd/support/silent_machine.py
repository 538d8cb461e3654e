"""A mock node whose machine can fall silent."""

import contextlib
import ctypes
import http.server
import json
import socket
import struct
import threading

from ports import free_port

# A socket filter whose only instruction is "keep 0 bytes", see socket(7). The kernel then drops
# every packet before TCP sees it, and unlike a firewall this needs no privileges.
SO_ATTACH_FILTER, SO_DETACH_FILTER = 26, 27
DROP_ALL = ctypes.create_string_buffer(struct.pack("HBBI", 0x06, 0, 0, 0))


class Machine(http.server.ThreadingHTTPServer):
    """Answers with its `name`. `calls` has the paths that arrived, and `probes` counts the rest.

    `before_answer(path)` may wait, and may return a status and headers."""

    request_queue_size = 64

    def __init__(self, name):
        super().__init__(("127.0.0.1", free_port()), Node)
        self.name, self.url = name, f"http://127.0.0.1:{self.server_port}"
        self.calls, self.probes, self.sockets = [], 0, [self.socket]
        self.before_answer = lambda path: None
        self.is_up = threading.Event()
        self.is_up.set()
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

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

    def handle(self):
        self.server.sockets.append(self.connection)
        with contextlib.suppress(OSError):
            super().handle()

    def answer(self):
        machine, scripted = self.server, None
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path in ("/healthz", "/readyz"):
            machine.probes += 1
        else:
            machine.calls.append(self.path)
            scripted = machine.before_answer(self.path)
        machine.is_up.wait()
        status, headers = scripted or (200, {})
        body = json.dumps({"node": machine.name}).encode()
        self.send_response(status)
        for name, value in {"Content-Type": "application/json", **headers}.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_OPTIONS = do_POST = do_PATCH = answer

    def log_message(self, *_):
        pass
