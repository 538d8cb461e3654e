"""`AsyncClient` has the calls of `Client`, blocks nothing, and stops when it is cancelled."""

import asyncio
import contextlib
import contextvars
import inspect
import ssl
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import anyio
import holdfast
import pytest
from cluster import PATIENCE_SECONDS, ROOT, wait_until
from commands import run
from holdfast import AsyncClient, Client
from silent_machine import Machine

HOUR = 3600
trace = contextvars.ContextVar("trace")


@pytest.fixture
def machine():
    with Machine("A") as machine:
        yield machine


def run_loop(coroutine):
    """Playwright leaves a loop running on the main thread, so `asyncio.run` needs another."""
    with ThreadPoolExecutor(1) as pool:
        return pool.submit(asyncio.run, coroutine).result()


async def until(condition):
    """Waits on the loop's default threads, so both the loop and those threads must be free."""
    await asyncio.to_thread(wait_until, condition)


def functions(owner):
    """The public functions of a class or a module, and their parameters without `self`."""
    return {name: [one for one in inspect.signature(function).parameters.values()
                   if one.name != "self"]
            for name, function in vars(owner).items() if inspect.isfunction(function)
            and (name[0] != "_" or name == "__init__") and function.__module__ != "typing"}


def test_both_clients_have_the_same_calls_and_arguments():
    assert functions(AsyncClient) == functions(Client)
    for name in functions(Client).keys() - {"__init__"}:
        blocking, awaited = getattr(Client, name), getattr(AsyncClient, name)
        if inspect.isgeneratorfunction(blocking):
            assert inspect.isasyncgenfunction(awaited)
        else:
            assert inspect.iscoroutinefunction(awaited) and blocking.__wrapped__ is awaited


def test_mypy_accepts_right_calls_and_rejects_wrong_ones():
    run("mypy", Path(__file__).with_name("typed_shop.py"), cwd=ROOT)


def test_400_waiting_calls_block_neither_the_loop_nor_its_threads_nor_another_call(machine):
    async def main():
        asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(1))
        client = AsyncClient([machine.url], timeout=PATIENCE_SECONDS)
        calls = [asyncio.create_task(client.call("GET", path)) for path in paths]
        await until(lambda: set(machine.calls) == set(paths))
        await client.order("ord_1")
        assert not any(call.done() for call in calls)
        may_answer.set()
        return [answer.json["path"] for answer in await asyncio.gather(*calls)]

    paths, may_answer = [f"/waiting/{number}" for number in range(400)], threading.Event()
    machine.socket.listen(len(paths))
    machine.before_answer = lambda path: may_answer.wait() and None if path in paths else None
    assert run_loop(main()) == paths


def test_a_call_that_is_cancelled_while_it_reads_the_authorities_sends_nothing(
        tls, folder, monkeypatch):
    def hang(*arguments, **options):
        has_begun.set()
        assert may_end.wait(PATIENCE_SECONDS)
        return real(*arguments, **options)

    async def main():
        call = asyncio.create_task(AsyncClient([machine.url], timeout=HOUR).release("hold_1"))
        await until(has_begun.is_set)
        call.cancel()
        await asyncio.wait([call])
        may_end.set()
        await AsyncClient([machine.url]).order("ord_1")

    real, has_begun, may_end = ssl.create_default_context, threading.Event(), threading.Event()
    monkeypatch.setenv("SSL_CERT_FILE", str(folder / "certificate.pem"))
    monkeypatch.setattr(ssl, "_create_default_https_context", hang)
    with Machine("A", tls=tls) as machine:
        run_loop(main())
    assert machine.calls == ["/orders/ord_1"]


def test_a_cancelled_call_closes_only_its_own_connection(machine, monkeypatch):
    def answer(path):
        if path == "/orders/first":
            both_arrived.wait()
        if path == "/orders/never":
            with contextlib.suppress(ConnectionResetError):
                machine.connections[-1].recv(1)
            is_closed.set()

    async def main():
        client = AsyncClient([machine.url], timeout=HOUR)
        await asyncio.gather(client.order("first"), client.order("first"))
        call = asyncio.create_task(client.order("never"))
        await until(lambda: machine.calls[2:])
        call.cancel()
        await until(is_closed.is_set)
        await client.order("last")

    both_arrived, is_closed = threading.Barrier(2), threading.Event()
    machine.before_answer = answer
    monkeypatch.setattr(holdfast, "ANSWER_SECONDS_MAX", HOUR)
    run_loop(main())
    assert machine.calls[2:] == ["/orders/never", "/orders/last"]
    assert len(set(machine.connections)) == 2


def test_a_call_that_is_cancelled_between_attempts_ends_at_once(machine, caplog):
    async def main():
        trace.set("trace-1")
        call = asyncio.create_task(AsyncClient([machine.url], timeout=2 * HOUR).order("ord_1"))
        await until(lambda: caplog.records)
        call.cancel()

    traces = []
    caplog.handler.addFilter(lambda record: traces.append(trace.get(None)) or True)
    machine.before_answer = lambda path: (429, {"Retry-After": str(HOUR)})
    try:
        run_loop(main())
    finally:
        caplog.handler.filters.clear()
    assert (machine.calls, traces) == (["/orders/ord_1"], ["trace-1"])


def test_calls_start_no_threads(machine, monkeypatch):
    async def main():
        client = AsyncClient([machine.url.replace("localhost", "127.0.0.1")])
        await asyncio.gather(*(client.order(f"ord_{number}") for number in range(50)))

    spawned = []
    machine.socket.listen(50)
    monkeypatch.setattr(holdfast, "_spawn", lambda *work: spawned.append(work))
    monkeypatch.setattr(asyncio, "to_thread", lambda *work: spawned.append(work))
    run_loop(main())
    assert (len(machine.calls), spawned) == (50, [])


def test_a_call_ends_under_anyio_which_cancels_again_at_every_await(machine):
    async def main():
        async with anyio.create_task_group() as group:
            group.start_soon(AsyncClient([machine.url], timeout=HOUR).order, "ord_1")
            await until(lambda: machine.calls)
            group.cancel_scope.cancel()
        is_cancelled.set()

    is_cancelled = threading.Event()
    machine.before_answer = lambda path: is_cancelled.wait() and (503, {})
    run_loop(main())
    assert machine.calls == ["/orders/ord_1"]
