"""Scripts make the clients' types from /openapi.json, and their page from their code."""

import copy
import json
import re

import holdfast
import pytest
from cluster import ROOT
from commands import attempt, run


@pytest.fixture(scope="module")
def served(start_cluster):
    return start_cluster(node_count=1).ask("GET", "/openapi.json")["components"]["schemas"]


@pytest.fixture
def schemas(served):
    return copy.deepcopy(served)


def complaint(schemas):
    done = attempt(ROOT / "scripts/client-types", "--check",
                   input=json.dumps({"components": {"schemas": schemas}}))
    assert bool(done.returncode) == bool(done.stdout)
    return done.stdout


def test_the_page_of_signatures_is_current_and_has_each_call_in_each_language():
    run(ROOT / "scripts/client-calls", "--check")
    page = (ROOT / "Sources/Documentation/Reference/ClientCalls.md").read_text()
    calls = {name.replace("_", "") for name in vars(holdfast.Client) if name[0] != "_"}
    python, typescript, swift = (
        set(re.findall(r"\bclient\.(\w+)\(", block.lower().replace("_", "")))
        for block in page.split("```text")[1:])
    assert python == typescript == calls
    assert swift ^ calls == {"buy", "pay", "events"}


def test_the_types_equal_the_description(schemas):
    if difference := complaint(schemas):
        pytest.fail(difference, pytrace=False)


@pytest.mark.parametrize(("schema", "swift", "python"), [
    ("Hold", "let", "NotRequired[str]"), ("HoldRequest", "var", "str")])
def test_a_new_field_is_optional_and_changes_nothing_else(schemas, schema, swift, python):
    schemas[schema]["properties"]["desk_id"] = {"type": "string"}
    schemas["Hold"]["required"].append("desk_id")
    changes = [line for line in complaint(schemas).splitlines() if line[:2] in ("+ ", "- ")]
    assert [line.lstrip("+ ") for line in changes] == [
        f"public {swift} deskID: String?", 'case deskID = "desk_id"', f"desk_id: {python}",
        "desk_id?: string;"]


@pytest.mark.parametrize(("schema", "field"), [("Hold", "status"), ("HoldRequest", "code")])
def test_a_description_that_breaks_released_programs_is_refused(schemas, schema, field):
    schemas[schema]["required"] = list(set(schemas[schema]["required"]) ^ {field})
    assert f"{schema}.{field} may be missing" in complaint(schemas)


@pytest.mark.parametrize(("schema", "field", "nulls"), [
    ("Hold", "created_at", ["Nil", "None", "Null"]),
    ("Pick", "quantity", ["Null", "- quantity: None", "Null"])])
def test_a_description_reaches_the_clients(schemas, schema, field, nulls):
    schemas[schema]["properties"][field]["description"] = "Null on Sundays."
    added = [line for line in complaint(schemas).splitlines() if line.startswith("+ ")]
    assert [line.strip("+ /*#") for line in added] == [f"{null} on Sundays." for null in nulls]
