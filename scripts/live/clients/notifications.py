"""Listeners and senders on several nodes, for notifications.sh: notifications.py SECONDS HOST:PORT...

Each sender commits a row and a notification with the same text, and rolls some back. It prints
"running" once notifications flow. At the end, every listener whose node has survived must have one
notification for each row, and all the same order. The others must have a beginning of that.
"""
import socket
import statistics
import struct
import sys
import threading
import time


class Session:
    def __init__(self, address):
        host, port = address.rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)), timeout=90)
        self.input = self.socket.makefile("rb")
        self.received = []
        startup = struct.pack("!I", 3 << 16) + b"user\0capstan\0\0"
        self.socket.sendall(struct.pack("!I", len(startup) + 4) + startup)
        self.answer()

    def message(self):
        header = self.input.read(5)
        if len(header) < 5:
            raise ConnectionError("closed")
        body = self.input.read(struct.unpack("!I", header[1:])[0] - 4)
        if header[:1] == b"A":
            self.received.append((body[4:].decode().split("\0")[1], time.monotonic()))
        return header[:1], body

    def answer(self):
        """The first column of each row, or None after an error."""
        rows, failed = [], False
        while True:
            kind, body = self.message()
            failed |= kind == b"E"
            if kind == b"D":
                rows.append(body[6:].decode())
            if kind == b"Z":
                return None if failed else rows

    def query(self, sql):
        text = sql.encode() + b"\0"
        self.socket.sendall(b"Q" + struct.pack("!I", len(text) + 4) + text)
        return self.answer()

    def must(self, sql):
        for _ in range(50):
            if (rows := self.query(sql)) is not None:
                return rows
            time.sleep(0.2)
        sys.exit(f"{sql} has failed")

    def texts(self):
        return [text for text, _ in self.received]


def listen(session):
    try:
        while not session.received or session.received[-1][0] != "end":
            session.message()
    except OSError:
        pass


def send(name, session):
    number = 0
    try:
        while time.monotonic() < end:
            number += 1
            text = f"{name}-{number}"
            began[text] = time.monotonic()
            work = f"insert into sent values ('{text}'); notify events, '{text}'"
            undone = "savepoint s; notify events, 'undone'; rollback to s"
            outcome = "rollback" if number % 5 == 0 else "commit"
            if session.query(f"begin; {work}; {undone}; notify events, '{text}'; {outcome}") is None:
                session.query("rollback")
            elif outcome == "commit":
                acknowledged[text] = time.monotonic()
            time.sleep(0.01)
    except OSError:
        pass


def start(work, *arguments):
    thread = threading.Thread(target=work, args=arguments, daemon=True)
    thread.start()
    return thread


def check(condition, problem):
    if not condition:
        sys.exit(problem)


seconds, *addresses = sys.argv[1:]
began, acknowledged = {}, {}
listeners = [Session(address) for address in addresses for _ in range(2)]
listeners[0].must("create table sent (text text primary key)")
for each in listeners:
    each.must("listen events")
listening = [start(listen, each) for each in listeners]
end = time.monotonic() + float(seconds)
senders = [start(send, f"s{n}", Session(address)) for n, address in enumerate(addresses * 2)]
while not all(each.received for each in listeners):
    check(time.monotonic() < end, "nothing arrives")
    time.sleep(0.05)
print("running", flush=True)
for thread in senders:
    thread.join()

last = Session(sys.stdin.readline().strip())
last.must("set capstan.consistency = linearizable")
rows = last.must("select text from sent")
last.must("notify events, 'end'")
for thread in listening:
    thread.join()
complete = [each for each in listeners if each.texts()[-1] == "end"]
check(len(complete) == len(listeners) - 2, f"{len(complete)} listeners have reached the end")
order = complete[0].texts()
check(sorted(order[:-1]) == sorted(rows), "the notifications differ from the committed rows")
check(acknowledged.keys() <= set(rows), "an acknowledged row is missing")
for each in listeners:
    check(each.texts() == order[: len(each.received)], "two listeners disagree")
latest_begin = 0
for text in order[:-1]:
    check(acknowledged.get(text, latest_begin) >= latest_begin, f"{text} came after a later commit")
    latest_begin = max(latest_begin, began[text])
delays = [at - acknowledged[text] for text, at in complete[0].received if text in acknowledged]
print(f"{len(rows)} notifications, in one order; median {statistics.median(delays) * 1000:.0f} ms"
      " after the commit", flush=True)
