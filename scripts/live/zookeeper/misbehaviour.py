"""Bad frames, a watcher that never reads, and 100,000 ephemeral children, beside a client that must stay connected."""
import random
import socket
import struct
import sys
import threading
import time

from kazoo.client import KazooClient

PORT = int(sys.argv[1])
CREATE, ADD_WATCH = 1, 106
NODES = 100_000


def connect(**options: object) -> KazooClient:
    client = KazooClient(f"127.0.0.1:{PORT}", **options)
    client.start(60)
    return client


def framed(body: bytes) -> bytes:
    return struct.pack(">i", len(body)) + body


def raw(with_session: bool) -> socket.socket:
    link = socket.create_connection(("127.0.0.1", PORT), 30)
    if with_session:
        link.sendall(framed(struct.pack(">iqiq", 0, 0, 300_000, 0) + framed(bytes(16))))
        assert link.recv(100)
    return link


def bytes_until_closed(link: socket.socket) -> int:
    total = 0
    with link:
        try:
            while part := link.recv(1 << 20):
                total += len(part)
        except ConnectionResetError:
            pass
    return total


def bad_frames() -> None:
    huge_text = framed(struct.pack(">iii", 1, CREATE, 1 << 30))
    for with_session in (False, True):
        for sent in (struct.pack(">i", -5), struct.pack(">i", 1 << 20), b"GET / HTTP/1.1\r\n\r\n", framed(b""), huge_text):
            link = raw(with_session)
            link.sendall(sent)
            assert bytes_until_closed(link) == 0, sent
    chance = random.Random(1)
    for opcode in [*range(-11, 24), *range(100, 110)] * 10:
        link = raw(True)
        fields = [struct.pack(">i", chance.choice([-1, -1, 0, 0, 1, 2, -2, 1 << 30])) for _ in range(chance.randrange(9))]
        link.sendall(framed(struct.pack(">ii", 1, opcode) + b"".join(fields)))
        link.shutdown(socket.SHUT_WR)
        bytes_until_closed(link)


def deaf_watcher() -> None:
    path = other.create("/" + "w" * 3000)
    link = raw(True)
    link.sendall(framed(struct.pack(">ii", 1, ADD_WATCH) + framed(path.encode()) + struct.pack(">i", 0)))
    assert link.recv(100)
    for _ in range(150):
        for write in [other.set_async(path, b"") for _ in range(100)]:
            write.get()
    assert 0 < bytes_until_closed(link) < 15_000 * 3000


def many_ephemerals() -> None:
    owner = connect(timeout=30)
    owner.create("/many")
    for _ in range(NODES // 2000):
        multi = owner.transaction()
        for _ in range(2000):
            multi.create("/many/lock-", ephemeral=True, sequence=True)
        multi.commit()
    changed = threading.Event()
    assert len(other.get_children("/many", lambda _: changed.set())) == NODES
    began = time.monotonic()
    owner.stop()
    assert changed.wait(10)
    while other.exists("/many").numChildren:
        time.sleep(0.1)
    print(f"the session has ended in {time.monotonic() - began:.1f} s")
    assert other.get_children("/many") == []


other = connect()
states: list[str] = []
other.add_listener(states.append)
bystander = connect(timeout=10)
bystander.add_listener(states.append)
waits: list[float] = []


def keep_writing() -> None:
    while True:
        began = time.monotonic()
        bystander.set("/", b"")
        waits.append(time.monotonic() - began)
        time.sleep(0.05)


writer = threading.Thread(target=keep_writing, daemon=True)
writer.start()
for part in (bad_frames, deaf_watcher, many_ephemerals):
    part()
    assert writer.is_alive() and not states, states
    print(f"{part.__name__}: another client has waited at most {max(waits):.2f} s", flush=True)
    waits.clear()
