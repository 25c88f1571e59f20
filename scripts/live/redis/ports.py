"""What the Python programs of this folder share."""
import os
import time

PORTS = dict(enumerate(map(int, os.environ["REDIS_PORTS"].split()), 1))


def url(node, database):
    return f"redis://127.0.0.1:{PORTS[int(node)]}/{database}"


def eventually(what, condition, seconds=90):
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end, f"not within {seconds} s: {what}"
        time.sleep(0.2)


def said(text):
    print(" " * 10 + text, flush=True)
