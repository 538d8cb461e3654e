"""Buyers at a steady rate. They retry as our clients do, but keep connections as browsers do."""

import asyncio
import collections
import itertools
import json
import ssl
import time
import uuid
from pathlib import Path

from holdfast import ANSWER_SECONDS_MAX, PAUSE_SECONDS_MAX, PAUSE_SECONDS_MIN

CHECKOUT_SECONDS_MAX = 2
# Further buyers leave, and count as not served.
BUYERS_AT_ONCE_MAX = 500
STOP = Path("/tmp/stop")
RECORDED = {"hold_id", "order_id", "status", "seat_ids", "expires_at", "code", "conflicts"}


class Sale:
    def __init__(self, host, key, event):
        self.host, self.key, self.event, self.tls = host, key, event, ssl.create_default_context()
        self.idle, self.failures, self.buyers = [], collections.Counter(), 0
        self.orders, self.sold_at = {}, []
        self.history = ['{"history": "holdfast", "version": 1, "clock_tolerance_ms": 1000}']
        self.epoch = time.time_ns() - time.monotonic_ns()

    async def attempt(self, path, body):
        while self.idle and (self.idle[-1][0].at_eof() or self.idle[-1][1].is_closing()):
            self.idle.pop()
        link = self.idle and self.idle.pop()
        reader, writer = link or await asyncio.open_connection(self.host, 443, ssl=self.tls)
        writer.write(
            f"POST {path} HTTP/1.1\r\nHost: {self.host}\r\nAuthorization: Bearer {self.key}\r\n"
            f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()
        )
        first, *lines = (await reader.readuntil(b"\r\n\r\n")).decode().lower().strip().splitlines()
        fields = dict(line.split(": ", 1) for line in lines)
        answer = json.loads(await reader.readexactly(int(fields["content-length"])))
        if fields["connection"] == "close":
            writer.close()
        self.idle.append((reader, writer))
        return int(first.split()[1]), answer, int(fields.get("retry-after", 0))

    async def call(self, path, body, **line):
        line["call"] = self.epoch + time.monotonic_ns()
        for tries in range(200):
            try:
                async with asyncio.timeout(ANSWER_SECONDS_MAX):
                    status, answer, wait = await self.attempt(path, json.dumps(body))
            except (OSError, EOFError) as error:
                status, answer, wait = 500, {"code": type(error).__name__}, 0
            if status >= 429 or answer.get("code") == "idempotency_in_progress":
                self.failures[answer["code"]] += 1
            elif status != 202:
                line["return"] = self.epoch + time.monotonic_ns()
                line["outcome"] = "ok" if status < 300 else "refused"
                line["answer"] = {name: answer[name] for name in RECORDED & answer.keys()}
                self.history.append(json.dumps(body | line))
                return answer
            await asyncio.sleep(max(wait, min(PAUSE_SECONDS_MIN * 2**tries, PAUSE_SECONDS_MAX)))
        raise TimeoutError(answer)

    async def buy(self, number):
        """Every eleventh buyer competes with another one for a seat."""
        key, (row, place) = uuid.uuid4().hex, divmod(number * 10 // 11, 1000)
        seat, path = f"S-{row}-{place + 1}", f"/events/{self.event}/reservations"
        wish = {"client_reservation_id": key, "user_id": key, "seat_ids": [seat]}
        wish["holder"] = {"name": "Ada"}
        hold = await self.call(path, wish, op="hold", process=number, event_id=self.event)
        if hold.get("code") == "seats_unavailable":
            return
        path = f"/reservations/{hold['hold_id']}/commit"
        card = {"idempotency_key": key, "payment_token": "pm_card_visa"}
        order = await self.call(path, card, op="commit", process=number, hold_id=hold["hold_id"])
        if order["status"] == "confirmed":
            self.orders[order["order_id"]] = seat
            self.sold_at.append(time.monotonic())
        else:
            self.failures[order["code"]] += 1

    async def is_served(self, number, arrival):
        if self.buyers >= BUYERS_AT_ONCE_MAX:
            return False
        self.buyers += 1
        await self.buy(number)
        self.buyers -= 1
        return time.monotonic() <= arrival + CHECKOUT_SECONDS_MAX

    async def run(self, rate):
        """Goes on until the file STOP has appeared, and buyers are served again."""
        STOP.unlink(missing_ok=True)
        began, buyers, seconds, overtime = time.monotonic(), rate * 11 // 10, [], 0
        while overtime < 60 and len(seconds) < 900:
            overtime += STOP.exists()
            if overtime and all(visit.done() and visit.result() for visit in seconds[-3]):
                break
            visits = []
            for number in range(len(seconds) * buyers, (len(seconds) + 1) * buyers):
                # Twenty times a second, which costs far less than a wakeup for each buyer.
                arrival = began + number * 20 // buyers / 20
                if (rest := arrival - time.monotonic()) > 0:
                    await asyncio.sleep(rest)
                visits.append(asyncio.create_task(self.is_served(number, arrival)))
            seconds.append(visits)
            if len(seconds) == 3:
                print("selling", flush=True)
        late = [(await asyncio.gather(*visits)).count(False) for visits in seconds]
        times = sorted([began, *self.sold_at, began + len(seconds)])
        return {
            "seconds": len(seconds),
            "sold": len(self.orders),
            "longest_gap": round(max(b - a for a, b in itertools.pairwise(times)), 1),
            "seconds_down": sum(count > buyers / 100 for count in late),
            "late_buyers": sum(late),
            "failed_attempts": self.failures,
            "history": "\n".join(self.history),
        }
