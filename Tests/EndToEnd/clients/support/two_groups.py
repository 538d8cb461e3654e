"""Two real groups behind one address, with a seller's key and a secret for buyers' tokens."""

import hashlib
import json
import re
import uuid
from urllib.parse import parse_qsl, urlsplit

from holdfast import group_of
from wire import forward

PRICE, SELLER_KEY = 4500, "seller-" + "s" * 32
# As `openssl rand -hex 32` writes it.
TOKEN_SECRET = "5e" * 32 + "\n"
HALL = [{"id": "S", "name": "Stalls", "rows": [{"id": "A", "seats": {"from": 1, "to": 6}}]}]


class TwoGroups:
    def __init__(self, cluster):
        self.groups, self.key, self.url = [cluster, cluster.group(1)], cluster.key, ""
        self.venues, digest = [], hashlib.sha256(SELLER_KEY.encode()).hexdigest()
        for group in self.groups:
            (group.folder / "token-secret").write_text(TOKEN_SECRET)
            tokens = json.dumps([{"kid": "shop-1", "secret_file": "../token-secret"}])
            seller = json.dumps({"name": "shop", "role": "seller", "sha256": digest})
            group.reconfigure('"api_keys": [', f'"buyer_tokens": {tokens}, "api_keys": [{seller},')
            self.venues.append(group.ask("POST", "/venues", {"name": "Hall", "sections": HALL}))

    def group_for(self, path):
        url = urlsplit(path)
        named = re.match(r"/(?:venues|events|reservations|orders|payments)/(\w+)", url.path)
        return group_of(named[1]) if named else int(dict(parse_qsl(url.query)).get("group", 0))

    def forward(self, request):
        """Returns the bytes of the answer."""
        return forward(request, self.groups[self.group_for(request.path)].nodes[0])

    def ask(self, method, path, body=None):
        """Makes a call as the administrator."""
        return self.groups[self.group_for(path)].ask(method, path, body)

    def show(self, group, **fields):
        return self.groups[group].ask("POST", "/events", {
            "name": "Show", "venue_id": self.venues[group]["venue_id"], "currency": "EUR",
            "starts_at": "2087-01-16T19:30:00Z", "prices": {"*": PRICE}} | fields)["event_id"]

    def hold(self, event, *seats, **fields):
        return self.ask("POST", f"/events/{event}/reservations", {
            "client_reservation_id": uuid.uuid4().hex, "user_id": "ann", "seat_ids": seats,
            **fields})["hold_id"]

    def pay(self, hold):
        return self.groups[group_of(hold)].client().buy(hold, key=hold, payment_token="tok_visa")
