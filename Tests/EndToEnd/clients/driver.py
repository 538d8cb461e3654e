"""Makes the calls that arrive on standard input with holdfast.py.

With the argument `asyncio`, it uses `AsyncClient`. support/remote.py has the protocol."""

import asyncio
import functools
import inspect
import itertools
import json
import logging.handlers
import re
import sys
import threading

import holdfast


class StillClock(holdfast.Clock):
    """Time passes only when the client sleeps, or when the test rings the alarm."""

    def __init__(self):
        self.time, self.waits, self.ring = 0, [], None

    def now(self):
        return self.time

    def sleep(self, seconds):
        self.time += seconds
        self.waits.append(seconds)

    def alarm(self, seconds, action):
        self.ring = lambda: (self.sleep(seconds), action())
        return lambda: None


def general(client, method, path, options):
    answer = client.call(method, path, **options)
    return {"status": answer.status, "json": answer.json, "text": answer.content.decode()}


def follow(client, count, *arguments):
    pages = []
    try:
        pages.extend(itertools.islice(client.changes(*arguments), count))
    except holdfast.HoldfastError as error:
        error.pages = pages
        raise
    return pages


class Awaited:
    """An `AsyncClient` that looks like a `Client`. One event loop makes all calls."""

    def __init__(self, *arguments, **options):
        self.client = holdfast.AsyncClient(*arguments, **options)

    def __getattr__(self, name):
        method = getattr(self.client, name)
        return functools.wraps(method)(lambda *words, **fields: wait(method(*words, **fields)))

    def changes(self, *arguments):
        pages = self.client.changes(*arguments)
        while True:
            yield wait(anext(pages))


def wait(awaitable):
    return asyncio.run_coroutine_threadsafe(awaitable, loop).result()


SPECIAL_CALLS = {"changes": follow, "call": general}


def invoke(client, call, arguments):
    """TypeScript's key and its last object are keyword arguments in Python."""
    if special := SPECIAL_CALLS.get(call):
        return special(client, *arguments)
    name = re.sub("[A-Z]", r"_\g<0>", call).lower()
    function = getattr(client, name, None) or getattr(holdfast, name)
    fields = arguments.pop() if arguments and isinstance(arguments[-1], dict) else {}
    if "key" in inspect.signature(function).parameters:
        fields["key"] = arguments.pop()
    return function(*arguments, **fields)


log = logging.handlers.BufferingHandler(capacity=1000)
logging.getLogger("holdfast").addHandler(log)
clients, clocks, output = {}, {}, threading.Lock()
new_client = holdfast.Client
if sys.argv[1:] == ["asyncio"]:
    new_client, loop = Awaited, asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()


def make(name, nodes, api_key, timeout, is_time_still, strict):
    clocks[name] = StillClock() if is_time_still else None
    clients[name] = new_client(nodes, api_key, timeout=timeout, strict=strict, clock=clocks[name])


def perform(number, name, call, arguments):
    try:
        reply = {"result": make(name, *arguments) if call == "new"
                 else invoke(clients[name], call, arguments)}
    except holdfast.HoldfastError as error:
        reply = {"error": type(error).__name__, "code": error.code, "message": str(error),
                 **vars(error)}
    except Exception as error:
        reply = {"error": "Misuse" if type(error) is ValueError else "Bug", "message": repr(error)}
    waits = getattr(clocks.get(name), "waits", [])
    with output:
        reply["warnings"] = [record.getMessage() for record in log.buffer]
        log.flush()
        print(json.dumps({"number": number, "waits": waits, **reply}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    if message[2] == "ring":
        clocks[message[1]].ring()
    else:
        threading.Thread(target=perform, args=message, daemon=True).start()
