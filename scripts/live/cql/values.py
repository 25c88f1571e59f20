"""CQL's types for generated statements. Each has a few values, as literals, as bytes and as JSON, so that rows collide."""
import datetime
import decimal
import ipaddress
import json
import struct
import uuid
from collections import namedtuple

from native import value

Value = namedtuple("Value", "literal data json")
NULL = Value("null", None, None)


def varint(number):
    return number.to_bytes((number + (number < 0)).bit_length() // 8 + 1, "big", signed=True)


def decimal_bytes(text):
    sign, digits, exponent = decimal.Decimal(text).as_tuple()
    return struct.pack(">i", -exponent) + varint((-1 if sign else 1) * int("".join(map(str, digits))))


def whole(width):
    most = 2 ** (8 * width - 1)
    return [Value(str(n), n.to_bytes(width, "big", signed=True), n) for n in (0, 1, 2, 3, -1, 100, most - 1, -most)]


def quoted(texts, encode):
    return [Value("'" + text.replace("'", "''") + "'", encode(text), text) for text in texts]


def bare(texts, encode):
    return [Value(text, encode(text), text) for text in texts]


def millis(text):
    time = datetime.datetime.fromisoformat(text)
    return struct.pack(">q", round(time.replace(tzinfo=time.tzinfo or datetime.timezone.utc).timestamp() * 1000))


def nanos(text):
    hours, minutes, seconds = text.split(":")
    return struct.pack(">q", int((int(hours) * 3600 + int(minutes) * 60 + decimal.Decimal(seconds)) * 10 ** 9))


TIME_UUIDS = ["50554d6e-29bb-11e5-b345-feff819cdc9f", "ffffffff-29ba-11e5-b345-feff819cdc9f", "50554d6e-29bb-11e5-8345-7eff819cdc9f",
              "50554d6e-29bb-11e5-b345-0eff819cdc9f", "00000001-0000-11f0-8000-000000000000"]
SCALARS = {
    "int": whole(4), "bigint": whole(8), "smallint": whole(2), "tinyint": whole(1),
    "varint": [Value(str(n), varint(n), n) for n in (0, 1, -1, 127, 128, -129, 10 ** 30, -10 ** 30)],
    "decimal": bare(["0", "1.5", "-1.25", "100", "0.001", "-30", "12345678901234567890.5"], decimal_bytes),
    "double": [Value(repr(n), struct.pack(">d", n), n) for n in (0.0, 1.5, -2.25, 1e10, -1e-5, 3.0)],
    "float": [Value(repr(n), struct.pack(">f", n), n) for n in (0.0, 1.5, -2.25, 0.1, 1e10, 3.0)],
    "boolean": [Value("true", b"\1", True), Value("false", b"\0", False)],
    "text": quoted(["a", "b", "ab", "it's", "Zoë", "水", "", 'q"\\'], str.encode),
    "ascii": quoted(["a", "b", "A", "a b", "~"], str.encode),
    "blob": bare(["0x00", "0x0000", "0x01", "0xff", "0xff00", "0x80cafe", "0x"], lambda text: bytes.fromhex(text[2:])),
    "inet": quoted(["127.0.0.1", "10.0.0.255", "::1", "2001:db8::8:800:200c:417a"], lambda text: ipaddress.ip_address(text).packed),
    "timeuuid": bare(TIME_UUIDS, lambda text: uuid.UUID(text).bytes),
    "uuid": bare(TIME_UUIDS[:3] + ["f47ac10b-58cc-4372-a567-0e02b2c3d479", "047ac10b-58cc-4372-a567-0e02b2c3d479"], lambda text: uuid.UUID(text).bytes),
    "timestamp": quoted(["2024-02-29 12:30:00", "2024-02-29T12:30:00.123+02:00", "1969-12-31 23:59:59", "2011-02-03", "2011-02-03 04:05"], millis),
    "date": quoted(["2024-02-29", "1970-01-01", "1969-12-31", "2100-07-04"],
                   lambda text: struct.pack(">I", 2 ** 31 + (datetime.date.fromisoformat(text) - datetime.date(1970, 1, 1)).days)),
    "time": quoted(["00:00:00", "08:12:54.123456789", "23:59:59.5"], nanos),
    "duration": [Value("1mo2d", b"\2\4\0", "1mo2d"), Value("-3d", b"\0\5\0", "-3d"), Value("P1Y", b"\x18\0\0", "1y"), Value("20ns", b"\0\0\x28", "20ns")],
}
NUMBERS = ["int", "bigint", "smallint", "tinyint", "varint", "decimal", "double", "float"]
USER_TYPES = {"point": [("x", "int"), ("label", "text")], "visit": [("day", "date"), ("score", "double"), ("host", "inet")]}


class Type:
    """`kind` is the name of a scalar or user type, or list, set, map or tuple."""

    def __init__(self, kind, parts=(), frozen=False):
        self.fields = [name for name, _ in USER_TYPES.get(kind, [])]
        self.kind, self.frozen = kind, frozen
        self.parts = list(parts) or [Type(part) for _, part in USER_TYPES.get(kind, [])]
        self.is_collection = kind in ("list", "set", "map")
        self.has_cells = (self.is_collection or bool(self.fields)) and not frozen

    def __str__(self):
        text = self.kind if self.fields or not self.parts else f"{self.kind}<{', '.join(map(str, self.parts))}>"
        return f"frozen<{text}>" if self.frozen else text

    def hides_unsorted(self):
        """Cassandra does not sort a bound set or map inside another value, or in a descending column. Drivers send them sorted; `pick` does not."""
        return self.frozen and self.kind in ("set", "map") or any(part.hides_unsorted() for part in self.parts)

    def pick(self, random, among=None):
        """With `among`, only the first few values of each scalar."""
        if not self.parts:
            return random.choice(SCALARS["bigint" if self.kind == "counter" else self.kind][:among])
        if not self.is_collection:
            items = [NULL if random.random() < 0.15 else part.pick(random, among) for part in self.parts]
            data = b"".join(value(item.data) for item in items)
            if not self.fields:
                return Value("(" + ", ".join(item.literal for item in items) + ")", data, [item.json for item in items])
            named = list(zip(self.fields, items))
            return Value("{" + ", ".join(f"{name}: {item.literal}" for name, item in named) + "}", data, {name: item.json for name, item in named})
        least = 1 if self.kind == "map" and self.frozen else 0  # Cassandra fails on {} in a descending column.
        entries = [[part.pick(random, among) for part in self.parts] for _ in range(random.choice([least, 1, 1, 2] if among else [least, 1, 2, 2, 3]))]
        if self.kind != "list":
            entries = list({entry[0].data: entry for entry in entries}.values())
        text = ", ".join(": ".join(item.literal for item in entry) for entry in entries)
        data = struct.pack(">i", len(entries)) + b"".join(value(item.data) for entry in entries for item in entry)
        if self.kind == "map":
            return Value("{" + text + "}", data, {key.json if isinstance(key.json, str) else json.dumps(key.json): item.json for key, item in entries})
        return Value(f"[{text}]" if self.kind == "list" else "{" + text + "}", data, [entry[0].json for entry in entries])


def any_type(random, is_key=False, depth=0):
    if depth == 2 or random.random() < (0.85 if is_key or depth else 0.55):
        return Type(random.choice(["int", "int", "text"] + [name for name in SCALARS if not (is_key and name == "duration")]))
    kind = random.choice(["list", "set", "map", "list", "set", "map", "tuple", *USER_TYPES])
    count = {"list": 1, "set": 1, "map": 2, "tuple": 2}.get(kind, 0)
    parts = [any_type(random, is_key or (i == 0 and kind in ("set", "map")), depth + 1) for i in range(count)]
    return Type(kind, parts, frozen=kind != "tuple" and (is_key or depth > 0 or random.random() < 0.25))
