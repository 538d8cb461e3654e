"""Serves the example shop, and prints its port.

Each request gets a new process, which dies after as many lines of the shop's code as the header
`Die-After` says. `Clock-Lead` sets the shop's clock ahead, in seconds. With `Clock-Step`, it also
gains that much whenever the shop reads it. With `Stripe-Fails`, a new page gets 500.

The job runs only on request. `POST /job` runs it once, and answers how often it has called Stripe.
`POST /start` does what a new server does before it first waits. `POST /commands/NAME` is a command.
"""

import contextlib
import itertools
import os
import socketserver
import sys
import time
from unittest import mock
from wsgiref.simple_server import WSGIServer, make_server

import stripe

with mock.patch("threading.Thread.start"):
    import shop


def die_after(line_count):
    def count(_frame, event, _argument):
        nonlocal line_count
        line_count -= event == "line"
        if line_count <= 0:
            os._exit(9)
        return count

    files = {shop.__file__, shop.money.__file__, shop.basket.__file__}
    sys.settrace(lambda frame, *_: count if frame.f_code.co_filename in files else None)


def respond(environment, start_response):
    if line_count := int(environment.get("HTTP_DIE_AFTER", 0)):
        die_after(line_count)
    leads = itertools.count(*(int(environment.get(f"HTTP_CLOCK_{name}", 0))
                              for name in ("LEAD", "STEP")))
    shop.time = lambda: time.time() + next(leads)
    if "HTTP_STRIPE_FAILS" in environment:
        stripe.checkout.Session.create = mock.Mock(side_effect=stripe.APIError("", http_status=500))
    if environment["PATH_INFO"] == "/job":
        client = stripe.default_http_client
        with mock.patch.object(client, "request", wraps=client.request) as calls:
            shop.run_job()
        start_response("200 OK", [])
        return [b"%d" % calls.call_count]
    if environment["PATH_INFO"] == "/start":
        shop.has_news.wait = sys.exit
        with contextlib.suppress(SystemExit):
            shop.keep_working()
        start_response("200 OK", [])
        return []
    if name := environment["PATH_INFO"].partition("/commands/")[2]:
        result = shop.app.test_cli_runner().invoke(args=name)
        start_response("500 Failed" if result.exit_code else "200 OK", [])
        return [result.stdout_bytes]
    return shop.app(environment, start_response)


class Server(socketserver.ForkingMixIn, WSGIServer):
    pass


# Stripe's library loads lazily, which each process would otherwise repeat.
LOADED = (stripe.checkout.Session, stripe.PaymentIntent, stripe.Refund, stripe.Dispute,
          stripe.Webhook, stripe.ensure_default_http_client())
server = make_server("127.0.0.1", 0, respond, Server)
print(server.server_port, flush=True)
server.serve_forever()
