#!/usr/bin/env python3
"""Records the answers of the `etcd` on the PATH, which RecordedAnswersTest replays. Each file gets a new server on loopback.

usage: scripts/record-etcd.py

A request is a line with a path below /v3/ and its JSON. This script writes the line `= [STATUS, MESSAGE...]` after it.
<text> stands for the text in base64, with ~ for a zero byte. Requests carry the token of the last auth/authenticate.
"""
import base64
import contextlib
import http.client
import json
import pathlib
import re
import socket
import subprocess
import tempfile
import time

FOLDER = pathlib.Path(__file__).resolve().parent.parent / "frontends/etcd/src/test/resources/io/capstan/etcd"
TITLE = "# Answers recorded by scripts/record-etcd.py from "
OF_THE_SERVER = ["cluster_id", "member_id", "raft_term", "token"]


@contextlib.contextmanager
def new_etcd():
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
        ports = [each.getsockname()[1] for each in (one, other)]
    client, peer = (f"http://127.0.0.1:{port}" for port in ports)
    with tempfile.TemporaryDirectory() as data, subprocess.Popen(
            ["etcd", "--data-dir", data, "--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer,
             "--initial-advertise-peer-urls", peer, "--initial-cluster", "default=" + peer], stderr=subprocess.DEVNULL) as server:
        try:
            for _ in range(100):
                with contextlib.suppress(ConnectionError):
                    send(ports[0], "maintenance/status", "{}", {})
                    break
                time.sleep(0.1)
            yield ports[0]
        finally:
            server.terminate()


def send(port, path, request, headers):
    """A watch ends after two quiet seconds."""
    body = re.sub("<(.*?)>", lambda plain: '"%s"' % base64.b64encode(plain[1].replace("~", "\0").encode()).decode(), request)
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=2 if path == "watch" else 30)) as connection:
        connection.request("POST", "/v3/" + path, body, headers)
        response = connection.getresponse()
        answer = [response.status]
        with contextlib.suppress(TimeoutError):
            for line in response:
                answer.append(json.loads(line))
        return answer


def comparable(value):
    if isinstance(value, list):
        return [comparable(each) for each in value]
    if not isinstance(value, dict):
        return value
    varying = OF_THE_SERVER + (["TTL"] if "grantedTTL" in value else [])
    return {name: comparable(each) for name, each in value.items() if name not in varying}


def readable(answer):
    return re.sub('("(?:key|value|range_end|name)":)"(.*?)"',
                  lambda field: "%s<%s>" % (field[1], base64.b64decode(field[2]).decode().replace("\0", "~")),
                  json.dumps(comparable(answer), separators=(",", ":")))


def record(lines, port):
    yield TITLE + subprocess.check_output(["etcd", "--version"], text=True).splitlines()[0]
    login = {}
    for line in lines:
        if not line.startswith(("=", TITLE)):
            yield line
        if line[:1].isalpha():
            path, request = line.split(" ", 1)
            answer = send(port, path, request, login)
            if path == "auth/authenticate":
                login = {"Authorization": answer[1]["token"]} if "token" in answer[1] else {}
            yield "= " + readable(answer)


for file in sorted(FOLDER.glob("*.txt")):
    with new_etcd() as client_port:
        file.write_text("\n".join(record(file.read_text().splitlines(), client_port)) + "\n")
