"""`GET /openapi.json` is a reference: all of it is described, it has the webhooks that are really
sent, and it keeps the names from which generators make their clients.

released.txt is the outline of the newest release's document. To write it after a release, run this
file with HOLDFAST_REWRITE_GOLDEN=1, and with that release's program as HOLDFAST_BINARY."""

import base64
import json
import os
import re
from collections import defaultdict
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import jsonschema
import pytest
from cluster import Cluster, wait_until
from commands import PROGRAMS, running
from holdfast import Problem
from wire import Request, Server, answer

Part = dict[str, Any]


def operations(paths: Part) -> Iterator[tuple[str, Part]]:
    for path, methods in paths.items():
        for method, operation in methods.items():
            yield f"{method.upper()} {path}", operation


def fields(name: str, schema: Part) -> Iterator[tuple[str, Part]]:
    """The schema itself, and its fields at any depth."""
    yield name, schema
    for key, field in schema.get("items", schema).get("properties", {}).items():
        yield from fields(f"{name}.{key}", field)


def all_fields(document: Part) -> Iterator[tuple[str, Part]]:
    for name, schema in document["components"]["schemas"].items():
        yield from fields(name, schema)


def shape(schema: Part) -> str:
    """Everything that decides which type a generator gives to a value."""
    words = [schema.get("$ref", "").split("/")[-1], schema.get("format", "")]
    kinds = schema.get("type", [])
    words += [kinds] if isinstance(kinds, str) else kinds
    words += [keyword for keyword in ("enum", "title") if keyword in schema]
    for keyword in ("items", "additionalProperties", "oneOf", "anyOf", "allOf"):
        if (inner := schema.get(keyword)) not in (None, True, False):
            parts = inner if isinstance(inner, list) else [inner]
            words.append(f"{keyword}({', '.join(map(shape, parts))})")
    return " ".join(filter(None, words))


def with_enums(document: Part) -> Part:
    """The document in which an answer may have only today's words."""
    return dict(json.loads(json.dumps(document).replace('"x-extensible-enum":', '"enum":')))


def outline(document: Part) -> Iterator[str]:
    document = with_enums(document)
    for call, operation in operations(document["paths"]):
        yield f"{operation['operationId']}: {call} {' '.join(operation['tags'])}"
    # openapi-generator makes one type for equal inline objects, and names it after the first.
    twins = defaultdict(list)
    for name, schema in all_fields(document):
        yield f"{name}: {shape(schema)}".strip()
        if "properties" in (inner := schema.get("items", schema)):
            # These become the parameters of the type's constructor.
            yield f"{name}({', '.join(inner.get('required', []))})"
            if "." in name:
                twins[json.dumps(inner, sort_keys=True)].append(name)
    yield from (" = ".join(names) for names in twins.values() if len(names) > 1)


@pytest.fixture(scope="module")
def cluster(start_cluster: Callable[..., Cluster]) -> Cluster:
    return start_cluster(node_count=1)


@pytest.fixture(scope="module")
def document(cluster: Cluster) -> Part:
    return dict(cluster.ask("GET", "/openapi.json"))


def check(value: Part, schema: Part, document: Part) -> None:
    """Also fails for a field or a word that the schema lacks."""
    closed = with_enums(document["components"])
    for _, one in all_fields({"components": closed}):
        if "properties" in (inner := one.get("items", one)):
            inner["additionalProperties"] = False
    validator = jsonschema.Draft202012Validator
    validator(schema | {"components": closed}, format_checker=validator.FORMAT_CHECKER).validate(
        value)


def test_the_served_document_describes_everything(document: Part) -> None:
    parts = dict(all_fields(document))
    headers = document["components"]["headers"]
    tags = {tag["name"]: tag for tag in document.get("tags", [])}
    for call, operation in operations(document["paths"] | document.get("webhooks", {})):
        # The last paragraph of a call only names its roles.
        about = operation["description"].rpartition("\n\n")[0 if " /" in call else 2]
        parts[call] = {"description": about}
        parts |= {f"tag {name}": tags.get(name, {}) for name in operation["tags"]}
        parts |= {f"{call} {one['name']}": one for one in operation.get("parameters", [])}
        for status, response in operation["responses"].items():
            parts[f"{call} {status}"] = response
            parts |= {f"header {name}": headers[name] for name in response.get("headers", {})}
    assert [name for name in headers if f"header {name}" not in parts] == []
    bare = [name for name, part in parts.items() if not part.get("description", "").endswith(".")]
    assert not bare, f"{len(bare)} of {len(parts)} parts aren't described"


def test_released_names_and_types_are_kept(document: Part) -> None:
    file = Path(__file__).with_name("released.txt")
    if os.environ.get("HOLDFAST_REWRITE_GOLDEN") == "1":
        file.write_text("".join(f"{line}\n" for line in outline(document)))
    released = file.read_text().splitlines()
    assert len(released) > 800
    assert sorted(set(released) - set(outline(document))) == []


def test_every_answer_and_webhook_has_room_for_new_words_and_fields(document: Part) -> None:
    texts = [json.dumps(operation["responses"]) for _, operation in operations(document["paths"])]
    texts.append(json.dumps(document["webhooks"]))
    reached: dict[str, str] = {}
    while texts:
        for name in set(re.findall(r'"#/components/schemas/(\w+)"', texts.pop())) - set(reached):
            reached[name] = json.dumps(document["components"]["schemas"][name])
            texts.append(reached[name])
    assert len(reached) > 100
    assert [name for name, text in reached.items() if '"enum":' in text] == []
    # An object that only requests have takes no other fields.
    objects = {name: one.get("items", one) for name, one in all_fields(document)}
    assert [name for name, one in objects.items() if "properties" in one
            and one.get("additionalProperties") != (name.split(".")[0] in reached)] == []


def test_every_type_of_change_is_a_webhook(document: Part) -> None:
    types = document["components"]["schemas"]["Change"]["properties"]["type"]["x-extensible-enum"]
    assert list(document["webhooks"]) == [*types, "cluster.restored", "webhooks.checked"]


def test_real_webhooks_match_the_description(
        document: Part, cluster: Cluster, tmp_path: Path) -> None:
    client, event = cluster.client(), cluster.demo_event
    hold = client.hold(event, key="hold", user_id="u-1", seat_ids=["STALLS-A-1", "STALLS-A-2"])
    order = client.buy(hold["hold_id"], key="pay", payment_token="tok_visa")["order_id"]
    cluster.ask("POST", f"/orders/{order}/cancel", {"seat_ids": ["STALLS-A-1"]})
    cluster.ask("POST", f"/orders/{order}/cancel", {})
    cluster.ask("POST", f"/events/{event}/blocks", {"seat_ids": ["STALLS-A-3"], "blocked": True})
    expected = {"event.created", "order.confirmed", "order.changed", "order.cancelled",
                "refund.due", "refund.succeeded", "seats.blocked"}
    received: list[Request] = []

    def accept(request: Request, connection: Any) -> None:
        received.append(request)
        connection.sendall(answer(200))

    (tmp_path / "secret").write_text(f"whsec_{base64.b64encode(bytes(32)).decode()}")
    with Server(accept) as shop, running(
            PROGRAMS / "holdfast", "webhooks", "--to", shop.url, "--secret-file", "secret",
            "--key-file", cluster.folder / "admin-key", "--cursor-file", "cursor",
            "--url", cluster.url, cwd=tmp_path):
        wait_until(lambda: expected <= {json.loads(one.body)["type"] for one in received},
                   "a webhook of each type")
    for request in received:
        body = json.loads(request.body)
        operation = document["webhooks"][body["type"]][request.method.lower()]
        media = operation["requestBody"]["content"][request.headers["content-type"]]
        check(body, media["schema"], document)
        assert {one["name"] for one in operation["parameters"]} == {
            name for name in request.headers if name.startswith("webhook-")}


def test_the_refusal_of_a_pick_has_only_described_fields(document: Part, cluster: Cluster) -> None:
    with pytest.raises(Problem) as refusal:
        cluster.client().hold(
            cluster.demo_event, key="pick", user_id="u-2", pick={"quantity": 1, "price_max": 1})
    assert refusal.value.body["available"] == 0
    check(refusal.value.body, {"$ref": "#/components/schemas/Problem"}, document)
