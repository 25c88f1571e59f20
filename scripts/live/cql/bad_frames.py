"""Sends wrong and oversized requests to the node at the given address, which must refuse them and go on serving."""
import random
import struct
import sys

from native import QUERY, Connection, Refusal, frame, value

PROTOCOL, SYNTAX, INVALID = 0x0A, 0x2000, 0x2200
client = Connection(sys.argv[1])


def error_of(connection, data):
    connection.socket.sendall(data)
    try:
        connection.receive()
    except Refusal as refusal:
        return refusal.args[0]
    return None


def query(text, stream=0):
    return frame(QUERY, value(text.encode()) + b"\0\1\0", stream)


client.run("CREATE KEYSPACE rough WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}")
client.run("CREATE TABLE rough.t (k int PRIMARY KEY, v blob, l list<int>)")
insert = "INSERT INTO rough.t (k, v, l) VALUES (1, ?, ?)"
assert client.run(insert, [bytes(900_000), None]).get("kind") == 1
assert client.run(insert, [bytes(2_000_000), None])["error"] == INVALID
assert client.run(insert, [None, struct.pack(">i", 2 ** 31 - 1)])["error"] == INVALID
assert error_of(client, frame(QUERY, bytes(17 << 20))) == INVALID
assert error_of(client, frame(0x77, b"")) == PROTOCOL
assert error_of(client, frame(QUERY, struct.pack(">i", 2 ** 31 - 1))) == PROTOCOL
assert error_of(client, query("SELECT " + "(" * 50_000 + "k FROM rough.t")) == SYNTAX
assert error_of(client, query("INSERT INTO rough.t JSON '" + "[" * 100_000 + "'")) == INVALID
assert error_of(Connection(sys.argv[1]), frame(QUERY, b"", version=9)) == PROTOCOL
chance = random.Random(1)
for _ in range(2000):
    assert error_of(client, frame(chance.choice([7, 9, 10, 11, 13]), chance.randbytes(chance.randrange(40)))) != 0

silent = Connection(sys.argv[1])
silent.socket.settimeout(5)
try:
    silent.socket.sendall(b"".join(query("SELECT v FROM rough.t WHERE k = 1", stream) for stream in range(20_000)))
except TimeoutError:
    pass
for _ in range(20):
    assert len(client.run("SELECT v FROM rough.t WHERE k = 1")["rows"][0][0]) == 900_000
