"""Adapts Schemathesis to the broker. main.ts sets the environment variables."""
import copy
import json
import os
import re
import zlib

import jsonschema
import requests
import schemathesis

NAMES = json.loads(os.environ["EXISTING_NAMES"])
JSON_LINES = "application/x-ndjson"
responses = open(os.environ["RESPONSES_PATH"], "a", buffering=1)
line_validator = None


@schemathesis.hook
def before_load_schema(context, document):
    global line_validator
    del document["servers"]
    schemas = document["components"]["schemas"]
    # The file allows new fields for the sake of old clients. Here, an unlisted field is a fault.
    close(schemas)
    records = document["paths"]["/v1/topics/{topic}/records"]
    # Schemathesis does not know x-item-schema, so it gets an array of lines to generate.
    body = records["post"]["requestBody"]["content"][JSON_LINES]
    body["schema"] = {"type": "array", "items": body["x-item-schema"], "maxItems": 5}
    lines = records["get"]["responses"]["200"]["content"][JSON_LINES]["x-item-schema"]
    components = {"schemas": copy.deepcopy(schemas)}
    line_validator = jsonschema.Draft202012Validator({**lines, "components": components})
    # Few random objects would have exactly one value and at most one key.
    schemas["NewRecord"]["required"] = ["value"]
    del schemas["NewRecord"]["properties"]["valueBase64"]


def close(schema):
    for child in schema.values() if isinstance(schema, dict) else schema:
        if isinstance(child, (dict, list)):
            close(child)
    if isinstance(schema, dict) and schema.get("type") == "object" and "properties" in schema:
        schema["additionalProperties"] = False


@schemathesis.serializer(JSON_LINES)
def serialize_lines(context, value):
    if isinstance(value, bytes):
        return value
    lines = value if isinstance(value, list) else [value]
    return "\n".join(json.dumps(line, default=repr) for line in lines).encode()


@schemathesis.check
def lines_conformance(context, response, case):
    if operation_id(case) != "consume" or response.status_code != 200:
        return
    if response.headers["content-type"] == [JSON_LINES]:
        lines = response.content.splitlines()
    else:
        events = response.content.split(b"\n\n")
        unnamed = [event for event in events if not re.search(rb"(?m)^event:", event)]
        lines = re.findall(rb"(?m)^data:(.*)", b"\n".join(unnamed))
    for line in lines:
        error = next(line_validator.iter_errors(json.loads(line)), None)
        assert error is None, error.message


@schemathesis.hook
def before_call(context, case, kwargs):
    # The choices depend only on the request, so that a seed repeats them.
    choice = zlib.crc32(ascii([case.path_parameters, case.query, case.headers, case.body]).encode())
    if choice % 4 != 0:
        use_existing_names(case, choice // 4)
    if operation_id(case) == "consume" and choice % 3 == 0:
        case.headers["Accept"] = "text/event-stream"
    # A read of this topic waits 20 seconds for its open transaction, so only a few keep it.
    if operation_id(case) == "consume" and case.path_parameters.get("topic") == "mails":
        if choice % 17 != 0:
            case.path_parameters["topic"] = "orders"
    end_live_reads(case)


def use_existing_names(case, choice):
    """A random name gets 404, or is not valid."""
    if case.method.upper() == "DELETE" and "name" in case.path_parameters:
        # Deleting the other streams would leave nothing to read.
        case.path_parameters["name"] = "temporary"
        requests.put(f"{case.operation.base_url}/v1/stream/temporary", timeout=60)
        return
    if case.method.upper() == "PUT" and "name" in case.path_parameters and choice % 2 == 0:
        case.path_parameters["name"] = f"new-{choice}"
        return
    for name in case.path_parameters:
        case.path_parameters[name] = NAMES[name][choice % len(NAMES[name])]
        choice //= len(NAMES[name])


def end_live_reads(case):
    """Schemathesis reads each response to its end."""
    query = case.query if isinstance(case.query, dict) else {}
    if case.path.endswith("/records") and case.method.upper() == "GET":
        if query.get("until") in (None, [], {}, [None]):
            case.query = {**query, "until": "now"}
    elif "live" in query and operation_id(case).startswith("readStream"):
        case.path_parameters["name"] = NAMES["closedStream"]


@schemathesis.hook
def after_call(context, case, response):
    if case.method.upper() == case.operation.method.upper():
        responses.write(f"\n{operation_id(case)} {response.status_code}")


def operation_id(case):
    return case.operation.definition.raw["operationId"]
