"""Reads the types of each client, and the API's schemas, into one form that can be compared.

A shape is a dictionary. `kind` is a type of JSON, or missing if anything is allowed. It may also
have `null`, the `words` of an enumeration, the shape of its `items` or `values`, and `fields`. A
field's shape says whether it is `required`."""

import json
import os
import re
import types
import typing
from pathlib import Path

import holdfast
from cluster import ROOT
from commands import require, run

CLIENTS = ROOT / "Sources/Clients"


def of_schema(schema, schemas):
    if "$ref" in schema:
        return of_schema(schemas[schema["$ref"].split("/")[-1]], schemas)
    kind = schema.get("type")
    choices = [schema | {"type": one} for one in kind] if isinstance(kind, list) else (
        None if kind else schema.get("oneOf") or schema.get("anyOf"))
    if choices:
        others = [one for one in choices if one.get("type") != "null"]
        return ({} if others[1:] else of_schema(others[0], schemas)) | {"null": others != choices}
    shape = {"kind": "number" if kind == "integer" else kind}
    if "enum" in schema:
        shape["words"] = sorted(filter(None, schema["enum"]))
    for name, keyword in [("items", "items"), ("values", "additionalProperties")]:
        if isinstance(schema.get(keyword), dict):
            shape[name] = of_schema(schema[keyword], schemas)
    if "properties" in schema:
        shape["fields"] = {
            name: of_schema(field, schemas) | {"required": name in schema.get("required", [])}
            for name, field in schema["properties"].items()}
    return shape


def of_python(names):
    def shape(hint):
        origin, parts = typing.get_origin(hint), typing.get_args(hint)
        if typing.is_typeddict(hint):
            return {"kind": "object", "fields": {
                name: shape(field) | {"required": name in hint.__required_keys__}
                for name, field in typing.get_type_hints(hint).items()}}
        if origin in (types.UnionType, typing.Union):
            return shape(parts[0]) | {"null": types.NoneType in parts}
        if origin is typing.Literal:
            return {"kind": "string", "words": sorted(parts)}
        if origin is list:
            return {"kind": "array", "items": shape(parts[0])}
        if origin is dict:
            return {"kind": "object", "values": shape(parts[1])}
        return {"kind": {str: "string", int: "number", bool: "boolean", typing.Any: None}[hint]}

    return {name: shape(getattr(holdfast, name)) for name in names}


def of_typescript(names):
    compiler = Path(require("tsc", "node-typescript")).resolve().parents[1]
    return json.loads(run(
        require("node", "nodejs"), Path(__file__).with_suffix(".mjs"), compiler,
        CLIENTS / "typescript/holdfast.ts", *names,
        env=os.environ | {"NODE_PATH": "/usr/share/nodejs"}))


def of_swift(names):
    """Relies on the indentation of `swift format`."""
    source = "".join(file.read_text() for file in CLIENTS.glob("HoldfastClient/Documents/*.swift"))
    kinds = {"String": "string", "Date": "string", "Int": "number", "Int64": "number",
             "Bool": "boolean"}

    def shape(name):
        if found := re.fullmatch(r"(.*)\?|FieldChange<(.*)>", name):
            return shape(found[1] or found[2]) | {"null": True}
        if name.startswith("[String: "):
            return {"kind": "object", "values": shape(name[len("[String: "):-1])}
        if name.startswith("["):
            return {"kind": "array", "items": shape(name[1:-1])}
        if name in kinds:
            return {"kind": kinds[name]}
        [(indent, body)] = re.findall(
            rf"(?ms)^( *)public struct {name.split('.')[-1]}:(.*?)^\1}}", source)
        keys = dict(re.findall(rf'(?m)^{indent} {{8}}case (\w+) = "(\w+)"', body))
        fields = re.findall(rf"(?m)^{indent}    public .*?(?:let|var) (\w+): (.*)", body)
        return {"kind": "object", "fields": {
            keys.get(field, field): shape(kind) | {"required": not kind.endswith("?")}
            for field, kind in fields}}

    return {name: shape(name) for name in names}
