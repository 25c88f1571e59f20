"""Many SQL connections, for idle-connections.sh: crowd.py HOST:PORT

Reads commands from its input, and prints one line for each:
  open COUNT    connects. Every tenth session then stays in a transaction, with a cursor.
  queue COUNT   so many sessions wait for a row that another one holds, and that one commits
  close         disconnects all
  farewells     waits for the end of all connections, and counts those that were told why
"""
import resource
import socket
import struct
import sys
import time


class Session:
    def __init__(self, address):
        self.socket = socket.create_connection(address, timeout=120)
        self.input = self.socket.makefile("rb")
        startup = struct.pack("!I", 3 << 16) + b"user\0capstan\0\0"
        self.socket.sendall(struct.pack("!I", len(startup) + 4) + startup)

    def send(self, sql):
        text = sql.encode() + b"\0"
        self.socket.sendall(b"Q" + struct.pack("!I", len(text) + 4) + text)
        return self

    def error(self):
        """Reads up to ReadyForQuery or the end. Returns the fields of the error, if there is one."""
        fields = None
        while header := self.input.read(5):
            body = self.input.read(struct.unpack("!I", header[1:])[0] - 4)
            if header[:1] == b"E":
                fields = body.decode().split("\0")
            if header[:1] == b"Z":
                return fields
        return fields or ["closed"]

    def succeed(self):
        if error := self.error():
            sys.exit(" ".join(error))

    def close(self):
        self.input.close()
        self.socket.close()


def open_sessions(count):
    select = "select abalance from pgbench_accounts where aid = 1"
    cursor = "begin; declare c cursor for select tid from pgbench_tellers; fetch 1 from c"
    while left := int(count) - len(sessions):
        batch = [Session(address) for _ in range(min(left, 50))]
        for number, session in enumerate(batch):
            session.succeed()
            session.send(select if number % 10 else cursor)
        for session in batch:
            session.succeed()
        sessions.extend(batch)
    return len(sessions)


def queue(count):
    """Returns the milliseconds of the commit."""
    update = "update pgbench_branches set bbalance = bbalance + 1 where bid + 0 = 1"
    holder, *waiters = [each for number, each in enumerate(sessions) if number % 10][: int(count) + 1]
    holder.send("begin; " + update).succeed()
    for waiter in waiters:
        waiter.send(update)
    time.sleep(3)
    started = time.monotonic()
    holder.send("commit").succeed()
    millis = round(1000 * (time.monotonic() - started))
    for waiter in waiters:
        waiter.succeed()
    return millis


def close():
    while sessions:
        sessions.pop().close()
    return 0


def farewells():
    return sum("C57P01" in session.error() for session in sessions)


most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
host, port = sys.argv[1].split(":")
address, sessions = (host, int(port)), []
commands = {"open": open_sessions, "queue": queue, "close": close, "farewells": farewells}
for line in sys.stdin:
    name, *arguments = line.split()
    print(commands[name](*arguments), flush=True)
