"""Calls a client in another process, so that the same tests serve every language.

A line to the driver is `[number, client, call, arguments]`. Its reply has the `number`, the
`waits` of the client's clock so far, the `warnings` that were logged since the last reply, and
either a `result` or an `error` with its fields. Calls are written as in TypeScript."""

import itertools
import json
import queue
import subprocess
import threading

# Only a test that fails ever waits so long.
STUCK_SECONDS = 150


class Driver:
    def __init__(self, command, environment):
        self.command, self.environment = command, environment
        self.start()

    def start(self):
        self.process = subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        text=True, env=self.environment)
        self.numbers, self.replies, self.lock = itertools.count(), {}, threading.Lock()
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def restart(self):
        self.end()
        self.reader.join()
        self.start()

    def read(self):
        for line in self.process.stdout:
            reply = json.loads(line)
            self.replies[reply["number"]].put(reply)
        for waiting in list(self.replies.values()):
            waiting.put({"error": "Bug", "message": "the driver has ended"})

    def send(self, client, call, arguments, replies=None):
        with self.lock:
            number = next(self.numbers)
            self.replies[number] = replies or queue.SimpleQueue()
            print(json.dumps([number, client, call, arguments]), file=self.process.stdin,
                  flush=True)
        return self.replies[number]

    def end(self):
        self.process.kill()
        self.process.wait()


class Client:
    """`made` is the reply to its constructor."""

    names = itertools.count()

    def __init__(self, driver, nodes, api_key, timeout=30, is_time_still=True, strict=False):
        self.driver, self.name = driver, next(self.names)
        self.made = self.attempt("new", nodes, api_key, timeout, is_time_still, strict)

    def attempt(self, call, *arguments):
        """Returns the whole reply."""
        return self.driver.send(self.name, call, arguments).get(timeout=STUCK_SECONDS)

    def do(self, call, *arguments):
        """Returns the result of a call that must succeed."""
        reply = self.attempt(call, *arguments)
        assert "result" in reply, (call, arguments, reply)
        return reply["result"]

    def ring(self):
        """Lets the time pass that the client allows for its answer."""
        self.driver.send(self.name, "ring", [])


def expect(reply, **fields):
    assert {name: reply.get(name) for name in fields} == fields, f"expected {fields}, got {reply}"
