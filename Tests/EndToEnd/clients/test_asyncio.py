"""`AsyncClient` has the calls of `Client`, blocks nothing, and stops when it is cancelled."""

import asyncio
import contextlib
import contextvars
import inspect
import socket
import ssl
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import holdfast
import holdfast_basket
import holdfast_till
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


@pytest.fixture
def await_threads(monkeypatch):
    """A function that blocks until the calls' threads have ended, and so can send nothing more."""
    def work(job, *arguments):
        threads.append(threading.current_thread())
        real(job, *arguments)

    threads, real = [], holdfast._Job._work
    monkeypatch.setattr(holdfast._Job, "_work", work)
    return lambda: wait_until(lambda: threads and not any(one.is_alive() for one in threads),
                              "the end of the calls' threads")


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
            assert inspect.iscoroutinefunction(awaited) and awaited.__wrapped__ is blocking


@pytest.mark.parametrize("module", [holdfast_basket, holdfast_till])
def test_each_function_for_a_till_has_an_asynchronous_twin(module):
    assert functions(module.AsyncTill) == functions(module.Till)
    # Only the types of the client and the till differ.
    rest = {name: parameters[2:] for name, parameters in functions(module).items()}
    assert rest == {name + end: parameters for name, parameters in rest.items()
                    for end in ("", "_async") if not name.endswith("_async")}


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


@pytest.mark.parametrize(("module", "name"), [
    (socket, "getaddrinfo"), (ssl, "_create_default_https_context")], ids=["lookup", "authorities"])
def test_a_call_that_is_cancelled_while_it_connects_sends_nothing(
        module, name, tls, folder, monkeypatch, await_threads):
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

    real, has_begun, may_end = getattr(module, name), threading.Event(), threading.Event()
    monkeypatch.setenv("SSL_CERT_FILE", str(folder / "certificate.pem"))
    monkeypatch.setattr(module, name, hang)
    with Machine("A", tls=tls) as machine:
        run_loop(main())
        await_threads()
    assert machine.calls == ["/orders/ord_1"]


def test_a_cancelled_call_closes_only_its_own_connection(machine, await_threads, monkeypatch):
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
        await_threads()
        await client.order("last")

    both_arrived, is_closed = threading.Barrier(2), threading.Event()
    machine.before_answer = answer
    monkeypatch.setattr(holdfast, "ANSWER_SECONDS_MAX", HOUR)
    run_loop(main())
    assert machine.calls[2:] == ["/orders/never", "/orders/last"]
    assert len(set(machine.connections)) == 2


def test_a_call_that_is_cancelled_between_attempts_ends_at_once(machine, await_threads, caplog):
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
        await_threads()
    finally:
        caplog.handler.filters.clear()
    assert (machine.calls, traces) == (["/orders/ord_1"], ["trace-1"])


def test_a_cancelled_call_makes_no_further_attempt_while_the_loop_is_busy(machine, await_threads):
    async def main():
        call = asyncio.create_task(AsyncClient([machine.url], timeout=HOUR).order("ord_1"))
        await until(lambda: machine.calls)
        call.cancel()
        is_cancelled.set()
        await_threads()  # Blocks the loop, so the task hasn't seen its cancellation yet.

    is_cancelled = threading.Event()
    machine.before_answer = lambda path: is_cancelled.wait() and (503, {})
    run_loop(main())
    assert machine.calls == ["/orders/ord_1"]


class Till:
    """Its database blocks, and has a sale to charge. The provider answers only the second time."""

    def __init__(self, basket):
        self.sale, self.threads, self.charging_tasks = basket | {"step": "charging"}, set(), []

    def load(self, key):
        self.threads.add(threading.current_thread())
        return self.sale

    def save(self, sale):
        self.sale = sale

    async def charge(self, sale):
        self.charging_tasks.append(asyncio.current_task())
        if self.charging_tasks[1:]:
            raise holdfast_basket.Declined
        await asyncio.Event().wait()


def test_a_sale_that_is_cancelled_during_its_charge_is_finished_by_the_next_call(
        machine, await_threads):
    async def main():
        client = AsyncClient([machine.url])
        call = asyncio.create_task(holdfast_basket.sell_basket_async(client, till, basket))
        await until(lambda: till.charging_tasks)
        call.cancel()
        await until(await_threads)
        assert call.cancelled() and till.sale["step"] == "charging"
        sale = await holdfast_basket.sell_basket_async(client, till, basket)
        assert (sale["step"], sale["failure"]) == ("undone", "declined")
        assert till.charging_tasks == [call, asyncio.current_task()]
        assert threading.current_thread() not in till.threads

    basket = {"key": "k", "user_id": "ann", "parts": []}
    till = Till(basket)
    run_loop(main())


def test_a_cancelled_sale_ends_only_after_the_tills_blocking_method(machine):
    """Otherwise that method could overwrite what the next call saves."""
    async def main():
        client = AsyncClient([machine.url])
        call = asyncio.create_task(holdfast_basket.sell_basket_async(client, till, basket))
        await until(has_begun.is_set)
        call.cancel()
        for _ in range(10):
            await asyncio.sleep(0)
        is_done_early = call.done()
        may_end.set()
        await until(call.done)
        assert call.cancelled() and not is_done_early

    basket = {"key": "k", "user_id": "ann", "parts": []}
    till, has_begun, may_end = Till(basket), threading.Event(), threading.Event()
    till.load = lambda key: has_begun.set() or may_end.wait() and till.sale
    run_loop(main())
