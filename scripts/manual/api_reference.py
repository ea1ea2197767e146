# mypy: disable-error-code="import"
"""MkDocs hook: writes the API reference from docs/openapi.yaml, as a page for each tag and one for the schemas."""

import json
import re
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml
from mkdocs.structure.files import File

Node = dict[str, Any]
METHODS = ("get", "head", "post", "put", "patch", "delete", "options")
CONSTRAINTS = {"const": "Always", "enum": "One of", "default": "Default:", "minimum": "Minimum:", "maximum": "Maximum:",
               "minItems": "Fewest items:", "maxItems": "Most items:", "maxProperties": "Most fields:",
               "pattern": "Pattern:"}
generated = tempfile.TemporaryDirectory(prefix="lynxdb-manual-")


def table(header: str, rows: list[list[str]]) -> str:
    """Without its empty columns."""
    columns = [(title, "---", *cells) for title, cells in zip(header.split(), zip(*rows)) if any(cells)]
    return "\n".join("| " + " | ".join(" ".join(cell.split()).replace("|", r"\|") for cell in line) + " |"
                     for line in zip(*columns))


def code(value: Any) -> str:
    return f"`{value if isinstance(value, str) and value else json.dumps(value)}`"


def name_of(reference: Node) -> str:
    return str(reference["$ref"].rpartition("/")[2])


def type_of(schema: Node) -> str:
    if "$ref" in schema:
        return f"[{name_of(schema)}](schemas.md#{name_of(schema).lower()})"
    if "type" not in schema:
        return " or ".join(dict.fromkeys(map(type_of, schema.get("oneOf", [])))) or "any"
    names = {}
    if "items" in schema:
        names["array"] = f"array of {type_of(schema['items'])}"
    if isinstance(schema.get("additionalProperties"), dict):
        names["object"] = f"map of {type_of(schema['additionalProperties'])}"
    if "format" in schema:
        names["string"] = f"string ({schema['format']})"
    kinds = schema["type"] if isinstance(schema["type"], list) else [schema["type"]]
    return " or ".join(names.get(kind, kind) for kind in kinds)


def describe(schema: Node, is_required: bool = False) -> str:
    sentences = ["**Required.**"] * is_required + [schema.get("description", "")]
    facts = {**schema.get("items", {}), **schema}
    for key, label in CONSTRAINTS.items():
        if key in facts:
            sentences.append(f"{label} {', '.join(map(code, facts[key] if key == 'enum' else [facts[key]]))}.")
    if choices := [" and ".join(map(code, it["required"])) for it in schema.get("oneOf", []) if [*it] == ["required"]]:
        sentences.append(f"Needs either {' or '.join(choices)}.")
    return " ".join(sentences).strip()


def fields(schema: Node, prefix: str = "") -> Iterator[list[str]]:
    """Nested fields are rows too, with names such as `data.errors[].code`."""
    for name, field in schema.get("properties", {}).items():
        path = f"{prefix}.{name}" if prefix else name
        yield [code(path), type_of(field), describe(field, name in schema.get("required", []))]
        yield from fields(field, path)
    if "items" in schema:
        yield from fields(schema["items"], prefix + "[]")
    if isinstance(schema.get("additionalProperties"), dict):
        yield from fields(schema["additionalProperties"], prefix + ".*" if prefix else "*")
    for choice in schema.get("oneOf", []):
        yield from fields(choice, prefix)


def formats(body: Node) -> str:
    schemas = {media: content.get("schema", {}) for media, content in body.get("content", {}).items()}
    return ", ".join(code(media) + (f" ({type_of(it)})" if "$ref" in it or "oneOf" in it else "")
                     for media, it in schemas.items())


class Reference:
    def __init__(self, spec: Node) -> None:
        self.spec = spec

    def resolve(self, node: Node) -> Node:
        if "$ref" not in node:
            return node
        kind, name = node["$ref"].removeprefix("#/components/").split("/")
        return {**self.spec["components"][kind][name], **{key: node[key] for key in node if key != "$ref"}}

    def operations(self, tag: str) -> list[Node]:
        """Routes that differ only in their method and path share one operation."""
        merged: dict[str, Node] = {}
        for path, written in self.spec["paths"].items():
            item = self.resolve(written)
            for method in (key for key in item if key in METHODS and tag in item[key]["tags"]):
                operation: Node = {**item[method], "operationId": None,
                                   "servers": [it["url"] for it in item.get("servers", self.spec["servers"])]}
                operation = merged.setdefault(repr(operation), {**operation, "routes": [], "all_parameters": {}})
                operation["routes"].append(f"{method.upper()} {operation['servers'][0].rstrip('/')}{path}")
                for parameter in map(self.resolve, item.get("parameters", []) + operation.get("parameters", [])):
                    operation["all_parameters"][parameter["in"], parameter["name"]] = parameter
        return list(merged.values())

    def body_fields(self, body: Node) -> Iterator[str]:
        for content in body.get("content", {}).values():
            schema = self.resolve(content.get("schema", {}))
            yield describe(schema)
            yield table("field type description", list(fields(schema)))

    def responses(self, responses: dict[str, Node]) -> Iterator[str]:
        rows: list[list[str]] = []
        successes: dict[str, list[str]] = {}  # The statuses that have each body.
        for status, written in responses.items():
            response = self.resolve(written)
            headers = [f"<br>Header `{name}`: {self.resolve(header).get('description', '')}"
                       for name, header in response.get("headers", {}).items()]
            label = status.replace("default", "other" if rows else "any")
            rows.append([label, "".join([response["description"], *headers]), formats(response)])
            if status.startswith("2") and (body := "\n\n".join(self.body_fields(response)).strip()):
                successes.setdefault(body, []).append(status)
        yield table("status meaning body", rows)
        for body, statuses in successes.items():
            yield f"**Body of {' and '.join(statuses)}**\n\n{body}"

    def operation(self, operation: Node) -> Iterator[str]:
        yield f"## {operation['summary']}"
        yield "\n".join(["```", *operation["routes"], "```"])
        yield operation.get("description", "")
        if operation.get("security") == []:
            yield "It needs no key."
        if others := operation["servers"][1:]:
            yield f"Also served under {' and '.join(map(code, others))} in place of `{operation['servers'][0]}`."
        yield table("parameter in type description", [
            [code(it["name"]), it["in"], type_of(it["schema"]),
             describe(it["schema"] | it, it.get("required", False) and it["in"] != "path")]
            for it in operation["all_parameters"].values()])
        if body := operation.get("requestBody"):
            yield f"**Request body:** {formats(body)}"
            yield from self.body_fields(body)
        yield from self.responses(operation["responses"])

    def tag(self, tag: Node) -> Iterator[str]:
        yield f"# API: {tag['name']}\n\n{tag['description']}"
        for operation in self.operations(tag["name"]):
            yield from self.operation(operation)

    def schemas(self) -> Iterator[str]:
        yield "# API: Schemas\n\nThe objects that several routes share."
        for name, schema in sorted(self.spec["components"]["schemas"].items()):
            yield f"## {name}\n\n{describe(schema)}"
            yield table("field type description", list(fields(schema))) or f"Type: {type_of(schema)}."

    def overview(self, pages: dict[str, Node]) -> Iterator[str]:
        yield f"# API reference\n\n{self.spec['info']['description']}"
        yield ("These pages are generated from [openapi.yaml](../openapi.yaml), which every server also returns at "
               "`/api/v1/openapi.yaml`. For examples, see [the guide to the API](../guide/http-api.md).")
        areas = [[f"[{tag['name']}]({name})", tag["description"]] for name, tag in pages.items()]
        yield table("area description", [*areas, ["[Schemas](schemas.md)", "The objects that several routes share."]])
        yield "## Sending a key"
        yield table("header description", [
            [code(it["name"] if "name" in it else f"Authorization: {it['scheme'].title()}"),
             it.get("description", "Followed by the key.")]
            for it in self.spec["components"]["securitySchemes"].values()])


def on_files(files: Any, config: Any) -> None:
    reference = Reference(yaml.load(Path(config.docs_dir, "openapi.yaml").read_bytes(), yaml.CSafeLoader))
    tags = {re.sub(r"\W+", "-", tag["name"].lower()) + ".md": tag for tag in reference.spec["tags"]}
    pages = {"index.md": reference.overview(tags), **{name: reference.tag(tag) for name, tag in tags.items()},
             "schemas.md": reference.schemas()}
    Path(generated.name, "api").mkdir(exist_ok=True)
    for name, blocks in pages.items():
        Path(generated.name, "api", name).write_text("\n\n".join(filter(None, blocks)) + "\n", encoding="utf-8")
        files.append(File(f"api/{name}", generated.name, config.site_dir, False))
