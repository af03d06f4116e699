"""Writes the clients' types from docs/openapi.json: those that their sources name as `api.Name`, and what these refer to.

With --check it writes nothing, and fails when a file is out of date.
"""

import json
import keyword
import re
import sys
from pathlib import Path

CLIENTS = Path(__file__).resolve().parent
SCHEMAS = json.loads((CLIENTS.parent / "docs/openapi.json").read_text("utf-8"))["components"]["schemas"]
NOTE = "Generated from docs/openapi.json by clients/generate.py. Do not edit."
#: The ledger's amounts use all 64 bits. Its other integers, such as revisions and durations, are exact as a JavaScript number.
LEDGER = re.compile("Ledger|PostTransfer")
NOT_AMOUNTS = {"revision", "ttlMs"}
#: For callers of routes that the clients have no methods for.
RECORDS = [
    "ProduceRequest", "ProduceResponse", "ConsumeRecordsRequest", "ConsumedRecords", "AckRecordsRequest", "AckRecordsResponse", "TailMessage",
    "SystemValue", "SetSystemValueRequest", "SwapSystemValueRequest", "SystemValueWritten", "PublishToChannelRequest", "PublishToChannelResponse",
    "SystemChannelEvent", "AcquireSystemLockRequest", "RenewSystemLockRequest", "ReleaseSystemLockRequest", "SystemLockGrant", "SystemLockReleased",
]

TYPESCRIPT = {
    "file": "typescript/src/api.ts", "head": f"// {NOTE}\n", "record": "\nexport interface {name} {{\n{members}}}\n",
    "required": "{comment}  {name}: {type};\n", "optional": "{comment}  {name}?: {type};\n", "comment": "  /** {} */\n",
    "string": "string", "integer": "number", "number": "number", "boolean": "boolean", "any": "unknown", "nullable": "{} | null",
    "array": "Array<{}>", "object": "Record<string, {}>", "enum": "{}", "or": " | ", "amount": "number | bigint",
}
PYTHON = {
    "file": "python/quorate/api.py", "head": f'"""{NOTE}"""\n\nfrom typing import Any, Literal, NotRequired, TypedDict\n',
    "record": "\n\nclass {name}(TypedDict):\n{members}",
    "required": "{comment}    {name}: {type}\n", "optional": "{comment}    {name}: NotRequired[{type}]\n", "comment": "    #: {}\n",
    "string": "str", "integer": "int", "number": "float", "boolean": "bool", "any": "Any", "nullable": "{} | None",
    "array": "list[{}]", "object": "dict[str, {}]", "enum": "Literal[{}]", "or": ", ", "amount": "int",
}
#: The class syntax cannot declare a member that is a keyword, such as `from`.
PYTHON_KEYWORDS = {
    **PYTHON, "record": '\n\n{name} = TypedDict("{name}", {{\n{members}}})\n',
    "required": '{comment}    "{name}": {type},\n', "optional": '{comment}    "{name}": NotRequired[{type}],\n',
}


def generate(language, names):
    records = {}  # Each after those that it refers to, as Python needs them.

    def record(name):
        if name not in records:
            schema = SCHEMAS[name]
            # The members of single error codes stay untyped, as callers cast them.
            schema = {**schema, "properties": {key: value for key, value in schema["properties"].items() if "x-error-codes" not in value}}
            syntax = PYTHON_KEYWORDS if language is PYTHON and any(map(keyword.iskeyword, schema["properties"])) else language
            members = (member(syntax, key, typed(name, key, value), key in schema.get("required", [])) for key, value in schema["properties"].items())
            records[name] = syntax["record"].format(name=name, members="".join(members))
        return name

    def typed(owner, name, schema):
        is_amount = LEDGER.search(owner) and schema.get("format") == "int64" and name not in NOT_AMOUNTS
        return {**schema, "type": "amount"} if is_amount else schema

    def member(syntax, name, schema, required):
        text = "" if "enum" in schema or "x-extensible-enum" in schema else " ".join(schema.get("description", "").split())
        return syntax["required" if required else "optional"].format(name=name, type=type_of(schema), comment=text and language["comment"].format(text))

    def type_of(schema):
        match schema:
            case {"$ref": reference} | {"allOf": [{"$ref": reference}]}:
                text = record(reference.split("/")[-1])
            case {"oneOf": [{"$ref": _} as inner, {"enum": [None]}]}:
                return language["nullable"].format(type_of(inner))
            case {"enum": words} | {"x-extensible-enum": words}:  # Neither language checks a literal type at run time.
                text = language["enum"].format(language["or"].join(json.dumps(word) for word in words if word is not None))
            case {"type": kind, "items": inner} | {"type": kind, "additionalProperties": inner}:
                text = language[kind].format(type_of(inner))
            case {"type": kind}:
                text = language[kind]
            case _:
                return language["any"]
        return language["nullable"].format(text) if schema.get("nullable") else text

    for name in sorted(names):
        record(name)
    return language["head"] + "".join(records.values())


# A release exported these types, so they stay although the clients no longer use them.
RELEASED = ["DequeueResponse", "ReleaseLockRequest", "RenewLockRequest"]

for language in TYPESCRIPT, PYTHON:
    file = CLIENTS / language["file"]
    sources = "".join(source.read_text("utf-8") for source in file.parent.glob("*" + file.suffix) if source != file)
    types = generate(language, re.findall(r"\bapi\.([A-Z]\w+)", sources) + RECORDS + RELEASED)
    if "--check" not in sys.argv:
        file.write_text(types, "utf-8")
    elif file.read_text("utf-8") != types:
        sys.exit(f"clients/{language['file']} is not as docs/openapi.json says. Run: python3 clients/generate.py")
