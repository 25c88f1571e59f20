"""A small client of CQL's native protocol, version 4, that keeps answers as plain data for comparing them."""
import socket
import struct

ERROR, STARTUP, QUERY, PREPARE, EXECUTE = 0, 1, 7, 9, 10
UNSET = object()


def string(text):
    return struct.pack(">H", len(text.encode())) + text.encode()


def value(data):
    if data is UNSET or data is None:
        return struct.pack(">i", -1 if data is None else -2)
    return struct.pack(">i", len(data)) + data


def frame(opcode, body, stream=0, version=4):
    return struct.pack(">BBhBi", version, 0, stream, opcode, len(body)) + body


class Body:
    def __init__(self, data):
        self.data, self.at = data, 0

    def take(self, count):
        self.at += count
        return self.data[self.at - count:self.at]

    def short(self):
        return int.from_bytes(self.take(2), "big")

    def int(self):
        return int.from_bytes(self.take(4), "big", signed=True)

    def string(self):
        return self.take(self.short()).decode()

    def value(self):
        length = self.int()
        return None if length < 0 else self.take(length)

    def type(self):
        kind = self.short()
        if kind == 0:
            return self.string()
        if kind == 0x30:
            self.string()
            return [kind, self.string()] + [[self.string(), self.type()] for _ in range(self.short())]
        parts = self.short() if kind == 0x31 else {0x20: 1, 0x21: 2, 0x22: 1}.get(kind, 0)
        return [kind] + [self.type() for _ in range(parts)] if parts else kind

    def columns(self, flags, count):
        columns = []
        for i in range(0 if flags & 4 else count):
            if i == 0 or not flags & 1:
                self.string(), self.string()
            columns.append([self.string(), self.type()])
        return columns


class Refusal(Exception):
    pass


class Connection:
    def __init__(self, address):
        host, port = address.rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)), timeout=120)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.call(STARTUP, b"\0\1" + string("CQL_VERSION") + string("3.0.0"))

    def receive(self):
        _, flags, _, opcode, length = struct.unpack(">BBhBi", self.input.read(9))
        body = Body(self.input.read(length))
        for _ in range(body.short() if flags & 8 else 0):
            body.string()
        if opcode == ERROR:
            raise Refusal(body.int(), body.string())
        return body

    def call(self, opcode, body):
        self.socket.sendall(frame(opcode, body))
        return self.receive()

    def run(self, text, values=None, page_size=0, timestamp=None):
        """Prepares the statement if it has values, and reads all its pages."""
        answer = {}
        try:
            opcode, head = QUERY, value(text.encode())
            if values is not None:
                body = self.call(PREPARE, head)
                body.int()
                identifier = body.take(body.short())
                flags, count = body.int(), body.int()
                answer["routing"] = [body.short() for _ in range(body.int())]
                answer["markers"] = body.columns(flags, count)
                opcode, head = EXECUTE, struct.pack(">H", len(identifier)) + identifier
            state = self.page(opcode, head, values, page_size, timestamp, None, answer)
            while state is not None:
                state = self.page(opcode, head, values, page_size, timestamp, state, answer)
        except Refusal as refusal:
            return {"error": refusal.args[0], "message": refusal.args[1]}
        return answer

    def page(self, opcode, head, values, page_size, timestamp, state, answer):
        options = [(1, values and struct.pack(">H", len(values)) + b"".join(map(value, values))),
                   (4, page_size and struct.pack(">i", page_size)), (8, state and value(state)),
                   (32, timestamp and struct.pack(">q", timestamp))]
        given = [option for option in options if option[1]]
        body = self.call(opcode, head + struct.pack(">HB", 1, sum(flag for flag, _ in given)) + b"".join(data for _, data in given))
        kind = answer["kind"] = body.int()
        if kind == 5:
            answer["change"] = [body.string(), body.string()]
        if kind != 2:
            return None
        flags, count = body.int(), body.int()
        state = body.value() if flags & 2 else None
        answer["columns"] = body.columns(flags, count)
        rows = [[body.value() for _ in range(count)] for _ in range(body.int())]
        answer.setdefault("rows", []).extend([None if cell is None else cell.decode("latin-1") for cell in row] for row in rows)
        return state
