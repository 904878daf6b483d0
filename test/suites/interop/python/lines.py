"""The code shared by the Python clients for `npm run suite -- interop`. A client reads requests
from stdin and writes responses to stdout, one JSON object per line. test/suites/interop/line-client.ts
sends the requests, and test/suites/interop/client.ts documents each of them."""
import base64
import hashlib
import json
import sys

LARGE_BYTES = 1024


class Unsupported(Exception):
    """Raised for a feature that the client library lacks. The test runner reports it, but does not
    count it as a failure."""


def encode(data):
    if data is None:
        return None
    data = bytes(data)
    if len(data) > LARGE_BYTES:
        return 'sha256:%d:%s' % (len(data), hashlib.sha256(data).hexdigest())
    return base64.b64encode(data).decode()


def decode(text):
    return None if text is None else base64.b64decode(text)


def corpus(path):
    """Yields (key, value, headers, timestamp in ms)."""
    with open(path) as file:
        for line in file:
            record = json.loads(line)
            headers = [(name, decode(value)) for name, value in record['h']]
            yield decode(record['k']), decode(record['v']), headers, record['t']


def shown(offset, timestamp, key, value, headers):
    return {
        'o': offset,
        't': timestamp,
        'k': encode(key),
        'v': encode(value),
        'h': [[name, encode(header)] for name, header in headers or []],
    }


def serve(handlers):
    for line in sys.stdin:
        request = json.loads(line)
        answer = {'id': request['id']}
        try:
            if request['op'] not in handlers:
                raise Unsupported('it has no ' + request['op'])
            answer['result'] = handlers[request['op']](**request['args'])
        except Unsupported as error:
            answer['unsupported'] = str(error)
        except Exception as error:  # Report any client exception to the test runner.
            answer['error'] = '%s: %s' % (type(error).__name__, error)
        print(json.dumps(answer), flush=True)
