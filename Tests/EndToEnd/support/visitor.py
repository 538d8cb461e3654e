"""Buyers without a key behind one address."""

import contextlib
import http.client
import itertools
import json
import ssl
import uuid

from cluster import PATIENCE_SECONDS


class Visitor:
    """Sends each call once, to the next of the URLs. Calls return the status and the document."""

    def __init__(self, urls, address, event):
        self.urls, self.address, self.event = itertools.cycle(urls), address, event
        self.headers = {}

    def call(self, method, path, body=None):
        scheme, host = next(self.urls).split("://")
        options = {"timeout": PATIENCE_SECONDS, "source_address": (self.address, 0)}
        connection = (
            http.client.HTTPSConnection(host, context=ssl._create_unverified_context(), **options)
            if scheme == "https" else http.client.HTTPConnection(host, **options))
        with contextlib.closing(connection):
            headers = {"Content-Type": "application/json"} | self.headers
            connection.request(method, path, body and json.dumps(body), headers)
            response = connection.getresponse()
            return response.status, json.loads(response.read() or "null")

    def hold(self, quantity=None, **fields):
        """Each hold is another user's."""
        body = {"client_reservation_id": "k", "user_id": uuid.uuid4().hex}
        body |= {"pick": {"quantity": quantity, "together": False}} if quantity else {}
        return self.call("POST", f"/events/{self.event}/reservations", body | fields)

    def pay(self, hold, token="tok_visa"):
        body = {"idempotency_key": "k", "payment_token": token}
        return self.call("POST", f"/reservations/{hold['hold_id']}/commit", body)
