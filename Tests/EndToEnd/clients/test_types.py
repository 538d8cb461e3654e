"""The clients' types have exactly the fields that /openapi.json describes."""

import pytest
import shapes

# The schema of each type that a method returns. The types inside them are compared too.
ANSWERS = {name: name for name in (
    "Hold", "Event", "SeatMap", "PaymentForm", "LedgerEntry", "OwedRefund", "Admission",
    "FoundTicket", "Attendance", "ChangePage")} | {
    "Order": "Order", "WaitingRoom": "Queue", "QueueTicket": "Ticket", "BuyerSession": "Session"}
# The call of each body, and the fields that the method or a token supplies.
BODIES = {
    "HoldFields": ("post", "/events/{id}/reservations", ["client_reservation_id", "user_id"]),
    "ChangeFields": ("patch", "/reservations/{id}", []),
    "PaymentFields": ("post", "/reservations/{id}/commit", ["idempotency_key"]),
    "OrderFields": ("patch", "/orders/{id}", []),
    "ReissueFields": ("post", "/orders/{id}/reissue", []),
}


@pytest.fixture(scope="module")
def described(start_cluster):
    description = start_cluster(node_count=1).ask("GET", "/openapi.json")
    schemas = description["components"]["schemas"]
    # The clients have one type for all orders, and `admit` sends one scan, never a list.
    schemas["Order"] = schemas["PendingOrder"]
    scan = schemas["Admission"]
    del scan["properties"]["admitted"], scan["properties"]["conflicts"]
    scan["required"] = list(scan["properties"])
    # These come only with `?expand=history`, which no method sends.
    for field in ("refunds", "removals", "seller", "own_sale", "admitted_seat_ids"):
        del schemas["Order"]["properties"][field]
    # Requests share this schema, and only they have nulls in it.
    for field in schemas["Holder"]["properties"].values():
        field["type"] = "string"
    roots = {name: schemas[schema] for name, schema in ANSWERS.items()}
    for name, (method, path, _) in BODIES.items():
        body = description["paths"][path][method]["requestBody"]
        roots[name] = body["content"]["application/json"]["schema"]
    return {name: shapes.of_schema(schema, schemas) for name, schema in roots.items()}


def differences(path, ours, theirs, is_answer):
    """A type may promise less about an answer than the API does, but never more."""
    if not ours.get("kind") or not theirs.get("kind"):
        return
    if ours["kind"] != theirs["kind"] or ours.get("words") not in (None, theirs.get("words")):
        yield f"{path} is {theirs.get('words', theirs['kind'])}"
    promised, given = (ours, theirs) if is_answer else (theirs, ours)
    if promised.get("required") and not given.get("required"):
        yield f"{path} may be missing"
    if is_answer and theirs.get("null") and not ours.get("null"):
        yield f"{path} may be null"
    for part in {"items", "values"} & ours.keys() & theirs.keys():
        yield from differences(path, ours[part], theirs[part], is_answer)
    described = theirs.get("fields", {})
    fields = ours.get("fields", dict.fromkeys(described, ours.get("values", {})))
    for name in sorted(fields.keys() | described.keys()):
        if name in fields and name in described:
            yield from differences(f"{path}.{name}", fields[name], described[name], is_answer)
        else:
            yield f"{path}.{name} is only in the {'client' if name in fields else 'API'}"


@pytest.mark.parametrize("read", [shapes.of_python, shapes.of_typescript, shapes.of_swift])
def test_the_types_equal_the_description(described, read):
    ours = read(list(described))
    for name, (_, _, arguments) in BODIES.items():
        ours[name]["fields"] |= dict.fromkeys(arguments, {})
    found = [line for name, theirs in described.items()
             for line in differences(name, ours[name], theirs, name in ANSWERS)]
    assert not found, "\n".join(found)
