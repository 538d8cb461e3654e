"""Helpers that make buyers' tokens, and call a cluster with them."""

import json
import time
import uuid
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import jwt

HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 9}}]}]
SECRETS = {"old": "o" * 64, "new": "n" * 64, "shared": "s" * 64, "globe": "g" * 64}
LIMITS = [{"calls": "holds", "by": by, "quota": 20, "window_seconds": 86400}
          for by in ("user", "key")]


def accept_tokens(cluster, open_sales):
    entries = []
    for kid, secret in SECRETS.items():
        (cluster.folder / kid).write_text(secret + "\n")
        entries.append({"kid": kid, "secret_file": f"../{kid}"})
    entries[-2]["audience"] = "tickets"
    entries[-1]["organization"] = "globe"
    settings = {"open_sales": open_sales, "buyer_tokens": entries, "limits": LIMITS}
    cluster.reconfigure('"open_sales": true', json.dumps(settings)[1:-1])
    return cluster


def token(user="ann", kid="old", secret=None, algorithm="HS256", headers=None, **claims):
    claims = {"sub": user, "exp": time.time() + 3600} | claims
    return jwt.encode(
        {name: value for name, value in claims.items() if value is not None},
        None if algorithm == "none" else secret or SECRETS[kid], algorithm,
        ({"kid": kid} if kid else {}) | (headers or {}))


def call(cluster, bearer, method, path, body=None):
    """Returns the status and the document, from a node that doesn't lead."""
    url = cluster.url
    headers = {"Content-Type": "application/json", "Origin": url}
    headers |= {"Authorization": f"Bearer {bearer}"} if bearer else {}
    data = None if body is None else json.dumps(body).encode()
    try:
        with urlopen(Request(url + path, data, headers, method=method), timeout=120) as got:
            return got.status, json.loads(got.read() or "null")
    except HTTPError as error:
        return error.code, json.load(error)


def hold(cluster, bearer, event, seat=1, **fields):
    body = {"client_reservation_id": uuid.uuid4().hex, "seat_ids": [f"S-A-{seat}"]} | fields
    return call(cluster, bearer, "POST", f"/events/{event}/reservations", body)


def buy(cluster, bearer, event, **fields):
    path = f"/reservations/{hold(cluster, bearer, event, **fields)[1]['hold_id']}/commit"
    return call(cluster, bearer, "POST", path, {"idempotency_key": "k"})[1]


def make_event(cluster, **fields):
    return cluster.make_event(uuid.uuid4().hex, HALL, {"S": 0}, **fields)
