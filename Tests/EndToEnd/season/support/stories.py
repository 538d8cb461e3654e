"""What happens at the theatre and in the shop. Each scene's docstring is printed as its title."""

from concurrent.futures import ThreadPoolExecutor

from books import Organization, Sale, Show
from calls import Json, expect, in_days, read, refused, rows
from cluster import Cluster, wait_until
from holdfast import Client

PARTIES = [["adult", "adult"], ["adult", "child", "child"], ["adult"], ["adult", "adult", "child"]]
ERASED = "buyer-3"


def hall(time_zone: str) -> Json:
    def plain(names: str) -> list[Json]:
        return [{"id": name, "seats": {"from": 1, "to": 14}} for name in names]

    wheelchairs = {"id": "W", "seats": [
        {"id": "1", "accessible": True}, "2", None, {"id": "3", "accessible": True}, "4"]}
    return {"name": "Main House", "time_zone": time_zone, "sections": [
        {"id": "STALLS", "name": "Stalls", "rows": [*plain("ABCDEFG"), wheelchairs]},
        {"id": "CIRCLE", "name": "Circle", "rows": plain("AB")}]}


def holder(organization: str, user: str) -> Json:
    return {"name": f"Holder ({organization} {user})", "email": f"{user}@{organization}.example"}


class Theatre(Organization):
    """Its website has the buyer's key, and its till has the seller's."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster, "theatre", "USD", hall("America/New_York"))
        self.premiere = self.draft("Premiere", 1, {"STALLS": 6000, "CIRCLE": 4000},
                                   on_sale_at=in_days(1), ends_at=in_days(2))
        self.matinee = self.draft("Matinee", 30, {"STALLS": 3500, "CIRCLE": 2500})
        self.gala = self.draft("Gala", 60, {"STALLS": 5000, "CIRCLE": 3000})

    def sell(self, by: Client, show: Show, kinds: list[str], token: str = "tok_visa",
             **fields: object) -> Sale:
        user = f"buyer-{len(self.sales) + 1}"
        fields["holder"] = holder(self.name, user)
        return self.pay(by, self.hold(by, show, user, kinds, None, **fields), token)

    def presale(self) -> None:
        """theatre: drafts, and a presale with a code"""
        show, front = self.premiere, [f"STALLS-A-{seat}" for seat in range(1, 15)]
        expect(rows(self.buyer, "/events"), [])
        with refused("not_on_sale"):
            self.sell(self.buyer, self.matinee, ["adult"])
        self.block(self.office, show, front, True, allotment="friends")
        self.block(self.office, show, ["CIRCLE-B-1", "CIRCLE-B-2"], True)
        self.office.call("PUT", f"{show.path}/allotments/friends",
                         {"code": "FRIENDS-26", "opens_at": in_days(-9)})
        for each in self.shows:
            self.edit(each, status="on_sale", listed=True)
        expect([event["name"] for event in rows(self.buyer, "/events")],
               ["Premiere", "Matinee", "Gala"])
        with refused("not_on_sale"):
            self.sell(self.buyer, show, ["adult"])
        with refused("forbidden"):
            self.sell(self.buyer, show, ["adult"], allotment="friends", code="FRIENDS-25")
        codes = ["FRIENDS-26", " friends 26 ", "Friends26", "ｆｒｉｅｎｄｓ－２６"]
        for kinds, code in zip(PARTIES, codes, strict=True):
            sale = self.sell(self.buyer, show, kinds, allotment="friends", code=code)
            expect(set(sale.seats) - set(front), set())
            show.blocked -= set(sale.seats)
            front = [seat for seat in front if seat not in sale.seats]
        self.block(self.office, show, front, False)
        self.edit(show, on_sale_at=in_days(-7))

    def public_sale(self) -> None:
        """theatre: adults, children, and wheelchair users with companions"""
        for show in self.shows:
            for number, kinds in enumerate(PARTIES * 2):
                section = "CIRCLE" if number % 3 == 1 else "STALLS"
                self.sell(self.buyer, show, kinds, pick={"sections": [section]})
            self.sell(self.seller, show, ["adult", "child"], "cash")
            pairs = [list(self.sell(self.buyer, show, ["adult", "companion"],
                                    pick={"accessible": 1}).seats) for _ in range(2)]
            expect(sorted(pairs), [["STALLS-W-1", "STALLS-W-2"], ["STALLS-W-3", "STALLS-W-4"]])
            with refused("seats_unavailable"):
                self.sell(self.buyer, show, ["adult", "companion"], pick={"accessible": 1})

    def evening(self) -> None:
        """theatre: the till sells and exchanges after the public sale"""
        show, till = self.premiere, self.seller
        self.edit(show, off_sale_at=in_days(-1))
        with refused("not_on_sale"):
            self.sell(self.buyer, show, ["adult"])
        self.sell(till, show, ["adult"], "cash", seat_ids=["STALLS-G-1"],
                  amounts={"STALLS-G-1": 1500})
        for token, old, new in [("cash", "CIRCLE-B-14", "STALLS-G-2"),  # pays more
                                ("cash", "STALLS-G-3", "CIRCLE-B-14"),  # gets cash back
                                ("tok_visa", "STALLS-G-4", "CIRCLE-B-13"),  # gets a card refund
                                ("tok_visa", "STALLS-G-5", "STALLS-G-3")]:  # pays nothing
            sale = self.sell(till, show, ["adult"], token, seat_ids=[old])
            self.pay(till, self.hold(till, show, sale.user, ["adult"], sale, seat_ids=[new]), token)

    def cancellations(self) -> None:
        """theatre: cancellations with a full refund, a partial one, and none"""
        sales = [sale for sale in self.sales if sale.show is self.matinee]
        with refused("forbidden"):  # The website sold it, not the till.
            self.cancel(self.seller, sales[0])
        seats = list(sales[0].seats)
        self.cancel(self.office, sales[0])
        self.cancel(self.office, sales[1], refund=1500)
        self.cancel(self.office, sales[2], refund=0)
        self.cancel(self.office, sales[3], seat_ids=list(sales[3].seats)[-1:])
        self.cancel(self.seller, next(sale for sale in sales if sale.means == "cash"), refund=4000)
        self.sell(self.buyer, self.matinee, ["child", "adult"], seat_ids=seats)

    def moved_show(self) -> None:
        """theatre: a show moves to another date while the leader is killed"""
        old, till = self.gala, self.seller
        new = self.draft("Gala, new date", 90, {"STALLS": 5000, "CIRCLE": 2800})
        self.edit(old, status="ended")
        self.edit(new, status="on_sale")
        first, *others = sales = [sale for sale in self.sales if sale.show is old]

        def offer(sale: Sale, **fields: object) -> Sale:
            kinds = [kind for kind, _ in sale.seats.values()]
            # The till didn't sell these orders, so it can't set their new prices.
            by = self.office if "amounts" in fields else till
            return self.hold(by, new, sale.user, kinds, sale, seat_ids=list(sale.seats), **fields)

        # This move waits for a surcharge, so at least one is half done when the leader dies.
        waiting = offer(first, amounts=dict.fromkeys(first.seats, 5500))
        payment = till.buy(waiting.hold_id, key="surcharge", paying={})["payment_id"]
        moves = [offer(sale) for sale in others]
        with ThreadPoolExecutor(1) as pool:
            kill = pool.submit(self.cluster.do, "kill", "leader")
            for move in moves[:-3]:
                self.pay(till, move)
            kill.result()
        for move in moves[-3:]:
            self.pay(till, move)
        with refused("payment_pending"):
            self.cancel(self.office, first)
        paid = till.call("POST", f"/payments/{payment}", {"status": "succeeded", "reference": "s"})
        self.enter(waiting, paid.json, "cash")
        # After a change of leader, a commit can be answered before the old seats are free.
        wait_until(lambda: all("moved_to" in till.order(sale.order_id) for sale in sales))
        self.edit(old, status="cancelled")
        self.edit(new, listed=True)
        for sale, move in zip(sales, [waiting, *moves], strict=True):
            link = read(self.buyer, f"/orders/{sale.order_id}")
            expect((link.get("reason"), link.get("moved_to")), ("exchanged", move.order_id))
        # These refunds come from payments of the cancelled show.
        self.cancel(self.office, moves[0])
        self.cancel(till, next(move for move in moves if move.means == "cash"))
        self.cluster.do("up")


class Shop(Organization):
    """It sells with the seller's key, and finds its orders only in what /changes has told it."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster, "shop", "EUR", hall("Europe/Berlin"))
        for name, days in ("Concert", 40), ("Reading", 45):
            show = self.draft(name, days, {"STALLS": 100 * days, "CIRCLE": 1900})
            self.edit(show, status="on_sale", listed=True)
        self.baskets = 0

    def basket(self, user: str, show: Show) -> Sale:
        self.baskets += 1
        return self.hold(self.seller, show, user, PARTIES[self.baskets % 4],
                         reference=f"basket-{self.baskets}", holder=holder(self.name, user),
                         metadata={"address": f"Address ({self.name} {user})"})

    def find(self, reference: str) -> Sale:
        (order_id,) = [order["order_id"] for order in self.mirror.follow().orders.values()
                       if order.get("reference") == reference]
        return next(sale for sale in self.sales if sale.order_id == order_id)

    def first_weeks(self) -> None:
        """shop: card payments, declines and returns"""
        for day in range(1, 29):
            sale = self.basket(f"buyer-{day % 13}", self.shows[day % 2])
            if day % 4 == 0:
                with refused("payment_declined"):
                    self.pay(self.seller, sale, "tok_declined")
                self.money["declined"][sale.user] += sale.due
            if day % 8 == 0:
                self.seller.release(sale.hold_id)
            else:
                # The provider loses one answer, and is slower with another than a node waits.
                token = {5: "tok_unknown", 9: "tok_slow_2500"}.get(day, "tok_visa")
                self.pay(self.seller, sale, token)
            if day % 7 == 0:
                self.cancel(self.seller, self.find(f"basket-{day - 1}"))

    def stolen_key(self) -> None:
        """shop: a stolen key does damage, and is revoked"""
        show, key = self.shows[0], self.new_key("laptop", "organizer")
        thief, seats = self.cluster.client(key["key"]), ["CIRCLE-A-1", "CIRCLE-A-2"]
        cancelled, taken = self.find("basket-2"), self.find("basket-10")
        lost, prices = list(cancelled.seats), show.prices
        show.prices = {"STALLS": 1, "CIRCLE": 1}
        thief.call("PATCH", show.path, {"prices": show.prices})
        bargain = self.pay(thief, self.hold(thief, show, "buyer-99", ["adult"] * 2))
        self.block(thief, show, seats, True)
        self.cancel(thief, cancelled, refund=0)
        change = {"user_id": "buyer-99", "keep_tickets": True}
        order = thief.call("PATCH", f"/orders/{taken.order_id}", change).json
        expect(order.get("holder"), None)  # Otherwise, erasing the first buyer would miss the name.
        with refused("forbidden"):
            thief.call("POST", "/keys", {"name": "spare", "role": "organizer"})
        self.admin.call("DELETE", f"/keys/{key['key_id']}")
        for node in self.cluster.nodes:
            with refused("unauthenticated"):
                self.cluster.client(key["key"], node).call("PATCH", show.path, {"listed": False})
        log = rows(self.office, f"{show.path}/log")
        deeds = [entry for entry in log if entry["key_name"] == "laptop"]
        expect([(deed["type"], deed.get("order_id") or deed["changes"]) for deed in deeds], [
            ("event.changed", {"prices": show.prices}),
            ("seats.blocked", {"seat_ids": seats, "blocked": True}),
            ("order.cancelled", cancelled.order_id), ("order.handed_over", taken.order_id)])
        # The log says what to repair, and the ledger says who had paid.
        show.prices = prices
        self.edit(show, prices=prices)
        self.block(self.office, show, deeds[1]["changes"]["seat_ids"], False)
        self.cancel(self.office, bargain)
        self.pay(self.seller, self.hold(
            self.seller, show, cancelled.user, ["adult"] * len(lost), seat_ids=deeds[2]["seat_ids"],
            amounts=dict.fromkeys(lost, 0), reference="amends"))
        (payer,) = {row["user_id"] for row in self.ledger() if row["order_id"] == taken.order_id}
        self.office.call("PATCH", f"/orders/{deeds[3]['order_id']}",
                         {"user_id": payer, "keep_tickets": True,
                          "holder": holder(self.name, payer)})

    def erasure(self) -> None:
        """shop: one person is erased"""
        for show in self.shows:
            self.pay(self.seller, self.basket(ERASED, show))
        self.cancel(self.seller, self.sales[-1])
        unpaid = self.basket(ERASED, self.shows[0])
        self.mirror.follow()
        self.office.call("DELETE", f"/users/{ERASED}/personal-data", group=1)
        # /changes doesn't announce an erasure, so the shop has to erase its own copy.
        for order in self.mirror.orders.values():
            if order["user_id"] == ERASED:
                order.update(holder=None, metadata=None)
        hold = read(self.seller, f"/reservations/{unpaid.hold_id}")
        expect((hold.get("holder"), hold.get("metadata")), (None, None))
        self.seller.release(unpaid.hold_id)
        for sale in self.sales:
            if sale.user == ERASED:
                sale.notes = {"reference": sale.notes["reference"]}
