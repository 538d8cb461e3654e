"""Sells two seats with the client that openapi-python-client makes of the API's description.

Usage: sale.py URL KEY. Prints the ids of what it made, as JSON."""

import datetime
import json
import sys
import uuid

from holdfast_client import AuthenticatedClient, models
from holdfast_client.api.buyers import hold, purchase, read_order, read_seat_map
from holdfast_client.api.organizers import create_event, create_venue


def done(response, kind):
    """The document of an answer; ends the program if it is another one."""
    if not isinstance(response, kind):
        sys.exit(f"error: no {kind.__name__} but {response}")
    return response


def main(url, key):
    client = AuthenticatedClient(base_url=url, token=key, timeout=30)
    run = uuid.uuid4().hex
    stalls = models.SectionRequest(
        id="STALLS", name="Stalls", rows=[
            models.RowRequest(id="A", seats=models.SeatRange(from_=1, to=6)),
            models.RowRequest(id="B", seats=["1", "2a"])])
    venue = done(create_venue.sync(
        client=client, idempotency_key=f"venue-{run}",
        body=models.VenueRequest(name="Python's Hall", sections=[stalls])), models.Venue)
    start = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=30)
    event = done(create_event.sync(
        client=client, idempotency_key=f"event-{run}",
        body=models.EventRequest(
            name="Python's Concert", venue_id=venue.venue_id, starts_at=start, currency="EUR",
            prices=models.EventRequestPrices.from_dict({"*": 4500}))), models.Event)
    seats = ["STALLS-A-1", "STALLS-B-2a"]
    held = done(hold.sync(
        event.event_id, client=client, body=models.HoldRequest(
            client_reservation_id=run, user_id="u-1", seat_ids=seats)), models.Hold)
    order = done(purchase.sync(
        held.hold_id, client=client, body=models.Purchase(
            payment_token="tok_visa", idempotency_key=run)), models.Order)
    if (order.status, order.amount, order.seat_ids) != ("confirmed", 9000, seats):
        sys.exit(f"error: not what was bought: {order}")
    seen = done(read_order.sync(order.order_id, client=client), models.Order)
    seat_map = done(read_seat_map.sync(event.event_id, client=client), models.SeatMap)
    if seat_map.availability.counts.booked != 2:
        sys.exit(f"error: the map has other seats: {seat_map.availability}")
    print(json.dumps({
        "venue": venue.venue_id, "layout": venue.layout_hash, "event": event.event_id,
        "hold": held.hold_id, "order": order.order_id, "payment": seen.payment.payment_id}))


main(*sys.argv[1:])
