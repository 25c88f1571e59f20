"""Applies changes of the table `papers`, and shows each row as its id, its edition and the hashes of its values.

Without arguments it reads envelopes from its input. With PORT FILE it is a webhook that keeps the rows in that file.
"""
import hashlib
import json
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

rows = {}


def summary(row):
    values = row["body"].encode(), bytes.fromhex(row["scan"][2:])
    return "|".join([str(row["id"]), str(row["edition"])] + [hashlib.md5(value).hexdigest() for value in values])


def apply(changes):
    for change in changes:
        if change["before"]:
            assert rows.pop(change["before"]["id"]) == summary(change["before"]), "the earlier row differs"
        if change["after"]:
            rows[change["after"]["id"]] = summary(change["after"])
    return "\n".join(rows[key] for key in sorted(rows))


class Webhook(BaseHTTPRequestHandler):
    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        Path(sys.argv[2]).write_text(apply(message["value"] for message in request["payload"]))
        self.send_response(204)
        self.end_headers()


if len(sys.argv) > 1:
    HTTPServer(("127.0.0.1", int(sys.argv[1])), Webhook).serve_forever()
else:
    print(apply(map(json.loads, sys.stdin)))
