"""Generates a stream of CQL statements from a seed: tables of random shapes, and writes, queries and mistakes on each.

Answers must not depend on the clock. So the client gives every write its timestamp, tables with conditional writes are
never asked for a writetime, and times to live are long and only read in large units.
"""
import json
from collections import namedtuple
from random import Random

from native import UNSET
from values import NULL, NUMBERS, USER_TYPES, Type, any_type

Statement = namedtuple("Statement", "text values page_size", defaults=(None, 0))
Column = namedtuple("Column", "name type")
STATEMENTS_PER_TABLE = 200
SLICES = ["<", "<=", ">", ">="]


def generate(seed, count):
    random = Random(seed)
    stream = [Statement("CREATE KEYSPACE stream WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"), Statement("USE stream")]
    stream += [Statement(f"CREATE TYPE {name} ({', '.join(' '.join(field) for field in fields)})") for name, fields in USER_TYPES.items()]
    while len(stream) < count:
        stream += Table(random, f"t{len(stream)}").life()
    return stream[:count]


class Table:
    def __init__(self, random, name):
        self.random, self.name, self.bound = random, name, None
        self.counts, self.conditional = self.chance(0.06), self.chance(0.3)
        self.partition = self.columns("p", random.choice([1, 1, 2]), True)
        self.clustering = self.columns("c", random.choice([0, 1, 1, 2, 2, 3]), True)
        self.statics = self.columns("s", random.choice([0, 1, 2]) if self.clustering else 0, False)
        self.regulars = self.columns("v", random.randint(2, 5), False)

    def columns(self, prefix, count, is_key):
        return [Column(f"{prefix}{i}", Type("counter") if self.counts and not is_key else any_type(self.random, is_key)) for i in range(count)]

    def chance(self, probability):
        return self.random.random() < probability

    def some(self, items, most=3):
        return self.random.sample(items, self.random.randint(1, min(most, len(items))))

    def keys(self):
        return self.partition + self.clustering

    def others(self):
        return self.statics + self.regulars

    def life(self):
        stream = [Statement(self.create())]
        if self.chance(0.4):
            stream += [Statement(self.index(column)) for column in self.some(self.keys() + self.others(), 2)]
        kinds = [self.insert] * 22 + [self.update] * 18 + [self.delete] * 7 + [self.batch] * 4 + [self.select] * 48
        for _ in range(STATEMENTS_PER_TABLE):
            self.bound = [] if self.chance(0.3) else None
            text = self.rare() if self.chance(0.015) else self.random.choice(kinds)()
            if text.startswith("BEGIN") and " IN ()" in text:  # Cassandra fails on some of these, and would miss their other writes.
                text, self.bound = f"DESCRIBE TABLE {self.name}", None
            stream.append(Statement(text, self.bound, self.random.choice([0, 0, 1, 2, 5, 5000]) if text.startswith("SELECT") else 0))
        last = ["SELECT * FROM {}", "ALTER TABLE {} DROP v0", "SELECT * FROM {}", "DROP TABLE {}"]
        return stream + [Statement(text.format(self.name)) for text in last]

    def create(self):
        columns = [f"{c.name} {c.type}{' static' if c in self.statics else ''}" for c in self.keys() + self.others()]
        key = ", ".join([f"({names(self.partition)})"] + [c.name for c in self.clustering])
        order = ", ".join(f"{c.name} {self.random.choice(['ASC', 'DESC'])}" for c in self.clustering)
        return f"CREATE TABLE {self.name} ({', '.join(columns)}, PRIMARY KEY ({key}))" + (f" WITH CLUSTERING ORDER BY ({order})" if order else "")

    def index(self, column):
        part = "full" if column.type.frozen else self.random.choice(["keys", "values", "entries"]) if column.type.kind == "map" else "values"
        return f"CREATE INDEX ON {self.name} ({f'{part}({column.name})' if column.type.is_collection else column.name})"

    def rare(self):
        choice = self.random.randrange(5)
        if choice == 0 and not self.counts:
            self.regulars.append(Column(f"w{self.random.randrange(10 ** 6)}", any_type(self.random)))
            return f"ALTER TABLE {self.name} ADD {self.regulars[-1].name} {self.regulars[-1].type}"
        if choice == 3 and len(self.regulars) > 2:
            return f"ALTER TABLE {self.name} DROP {self.regulars.pop().name}"
        if choice == 1 and self.chance(0.3):
            return f"TRUNCATE {self.name}"
        if choice == 2:
            return f"DESCRIBE TABLE {self.name}"
        return f"SELECT * FROM system_schema.{self.random.choice(['columns', 'indexes'])} WHERE keyspace_name = 'stream' AND table_name = '{self.name}'"

    def term(self, kind, among=None, nulls=0.005):
        """A literal or a marker; now and then null, unset, or a constant of another type."""
        if self.chance(0.004) and (not kind.parts or kind.is_collection and not among):
            return self.random.choice(["'x'", "7", "1.5", "true", "false" if among else "0x01", "[1]", "{1: 2}", "(1, 2, 3)"])
        picked = NULL if self.chance(nulls) else kind.pick(self.random, among)
        if self.bound is None or self.chance(0.2) or kind.hides_unsorted():
            return picked.literal
        self.bound.append(UNSET if self.chance(nulls / 2) else picked.data)
        return "?"

    def equal(self, column, lists=0.1):
        among = 2 if column in self.partition else 4
        if self.chance(lists):
            return f"{column.name} IN ({', '.join(self.term(column.type, among + 1) for _ in range(self.random.choice([0, 1, 2, 2, 3])))})"
        return f"{column.name} = {self.term(column.type, among)}"

    def using(self, ttl=True):
        if self.chance(0.15):
            return f" USING TIMESTAMP {self.random.choice([5, 6, 7, 10 ** 9])}"
        return f" USING TTL {self.random.choice([0, 150000, 250000])}" if ttl and self.chance(0.1) else ""

    def insert(self, alone=True):
        if self.counts and self.chance(0.95):
            return self.update(alone)
        static_only = self.statics and self.chance(0.1)
        columns = self.partition + self.some(self.statics) if static_only else self.keys() + self.some(self.others(), 5)
        if self.chance(0.02):
            columns = columns[1:]
        among = [2 if c in self.partition else 4 if c in self.clustering else None for c in columns]
        if self.chance(0.12):
            text = json.dumps({c.name: c.type.pick(self.random, few).json for c, few in zip(columns, among)}).replace("'", "''")
            body = f"JSON '{text}'" + self.random.choice(["", " DEFAULT UNSET"])
        else:
            body = f"({names(columns)}) VALUES ({', '.join(self.term(c.type, few, 0.005 if few else 0.1) for c, few in zip(columns, among))})"
        return f"INSERT INTO {self.name} {body}" + (" IF NOT EXISTS" if self.conditional and self.chance(0.4) else self.using() if alone else "")

    def assignment(self, column):
        name, kind = column
        if kind.kind == "counter":
            return f"{name} = {name} {self.random.choice('+-')} {self.term(kind, 6)}"
        form = self.random.randrange(5) if kind.has_cells or self.chance(0.1 if self.conditional else 0.02) else 0
        if form and kind.fields:
            field = self.random.randrange(len(kind.fields))
            return f"{name}.{kind.fields[field]} = {self.term(kind.parts[field], nulls=0.1)}"
        if form == 1:
            return f"{name} = {name} + {self.term(kind)}"
        if form == 2:
            return f"{name} = {name} - {self.term(Type('set', kind.parts[:1]) if kind.kind == 'map' else kind)}"
        if form == 3 and kind.kind == "list":
            return f"{name} = {self.term(kind)} + {name}"
        if form and kind.kind in ("list", "map"):
            return f"{self.element(column)} = {self.term(kind.parts[-1], nulls=0.1)}"
        return f"{name} = {self.term(kind, nulls=0.1)}"

    def element(self, column):
        return f"{column.name}[{self.term(Type('int'), 3) if column.type.kind == 'list' else self.term(column.type.parts[0])}]"

    def row(self, changed):
        only_statics = changed and all(c in self.statics for c in changed) and self.chance(0.95)
        return " AND ".join(self.equal(c) for c in (self.partition if only_statics else self.keys()))

    def guard(self):
        if not self.conditional or self.chance(0.4):
            return ""
        return " IF EXISTS" if self.chance(0.3) else " IF " + " AND ".join(map(self.condition, self.some(self.others(), 2)))

    def condition(self, column):
        left, kind = column
        if kind.is_collection and self.chance(0.2):
            return f"{left} CONTAINS {self.term(kind.parts[-1])}"
        if kind.kind in ("list", "map") and self.chance(0.4):
            left, kind = self.element(column), kind.parts[-1]
        elif kind.fields and self.chance(0.4):
            left, kind = f"{left}.{kind.fields[0]}", kind.parts[0]
        operator = self.random.choice(["=", "=", "!=", "!=", "IN"] + SLICES)
        if operator == "IN":
            return f"{left} IN ({self.term(kind, nulls=0.3)}, {self.term(kind)})"
        return f"{left} {operator} {self.term(kind, nulls=0.01 if operator in SLICES else 0.3)}"

    def update(self, alone=True):
        changed = self.some(self.others())
        using = self.using() if alone and (not self.conditional and not self.counts or self.chance(0.1)) else ""
        return f"UPDATE {self.name}{using} SET {', '.join(map(self.assignment, changed))} WHERE {self.row(changed)}{self.guard()}"

    def delete(self, alone=True):
        if self.counts:  # A counter that was deleted has no defined value.
            return self.update(alone)
        using = self.using(ttl=False) if alone else ""
        if self.chance(0.5):
            where = [self.equal(c) for c in self.partition] + self.clustering_relations(0.02)
            return f"DELETE FROM {self.name}{using} WHERE {' AND '.join(where)}{self.guard()}"
        changed = self.some(self.others(), 2)
        targets = [self.element(c) if c.type.is_collection and self.chance(0.5) else f"{c.name}.{c.type.fields[0]}" if c.type.fields and self.chance(0.5)
                   else c.name for c in changed]
        return f"DELETE {', '.join(targets)} FROM {self.name}{using} WHERE {self.row(changed)}{self.guard()}"

    def batch(self):
        kind = "COUNTER " if self.counts else self.random.choice(["", "UNLOGGED "])
        statements = [self.random.choice([self.insert, self.update, self.delete])(False) for _ in range(self.random.randint(1, 3))]
        return f"BEGIN {kind}BATCH{self.using(ttl=False)} {'; '.join(statements)} APPLY BATCH"

    def clustering_relations(self, gaps):
        fixed = self.random.randint(0, len(self.clustering))
        relations = [self.equal(c, 0.25) for c in self.clustering[:fixed] if not self.chance(gaps)]
        rest = self.clustering[fixed:]
        if not rest or self.chance(0.3):
            return relations
        if self.chance(0.15):
            return relations + [f"({names(rest)}) IN ({self.tuple(rest)}, {self.tuple(rest)})"]
        for operators in self.some([SLICES[:2], SLICES[2:]]):
            columns, operator = rest[:self.random.randint(1, len(rest))], self.random.choice(operators)
            relations.append(f"({names(columns)}) {operator} {self.tuple(columns)}" if self.chance(0.4) and rest[0].type.kind != "tuple" else f"{rest[0].name} {operator} {self.term(rest[0].type, 5, nulls=0)}")
        return relations

    def tuple(self, columns):
        return "(" + ", ".join(self.term(c.type, 4) for c in columns) + ")"

    def filter(self, column):
        name, kind = column
        if kind.kind == "map" and self.chance(0.6):
            return f"{name} CONTAINS KEY {self.term(kind.parts[0])}" if self.chance(0.5) else f"{self.element(column)} = {self.term(kind.parts[1])}"
        if kind.is_collection and (kind.has_cells or self.chance(0.5)):
            return f"{name} CONTAINS {self.term(kind.parts[-1])}"
        return self.equal(column) if self.chance(0.6) else f"{name} {self.random.choice(SLICES)} {self.term(kind, nulls=0)}"

    def selector(self, column):
        name, kind = column
        forms = [name, name, f"{name} AS other", f"toJson({name})", f"token({names(self.partition)})"]
        if column in self.others() and not self.counts:
            forms += [f"ttl({name}) / 100000"] * (not kind.has_cells) + [f"writetime({name})", f"maxwritetime({name})"] * (not self.conditional)
        if not kind.parts and kind.kind != "blob":
            forms += [f"CAST({name} AS text)", f"blobAs{kind.kind}({kind.kind}_as_blob({name}))"]
        if kind.kind in NUMBERS:
            operand = self.random.choice([c.name for c in self.keys() + self.others() if c.type.kind in NUMBERS] + ["2", "1.5", "(bigint) 3"])
            forms += [f"{name} {self.random.choice('+-*/%')} {operand}"] * 2 + [f"-{name}", f"abs({name})", f"CAST({name} AS {self.random.choice(NUMBERS)})"]
        if kind.kind in ("timestamp", "date", "timeuuid"):
            forms += [f"to_unix_timestamp({name})", f"toDate({name})", f"toTimestamp({name})", f"{name} + 1mo2d"]
        if kind.is_collection:
            key, other = kind.parts[0].pick(self.random).literal, kind.parts[0].pick(self.random).literal
            forms += [f"collection_count({name})", f"map_keys({name})" if kind.kind == "map" else f"collection_max({name})"]
            forms += [f"{name}[{key}] AS one", f"{name}[{key} .. {other}] AS several", f"{name}[.. {key}] AS first"] * (kind.kind != "list")
        return self.random.choice(forms + [f"{name}.{field}" for field in kind.fields])

    def aggregate(self, column):
        return f"{self.random.choice(['count', 'min', 'max'] + ['sum', 'avg'] * (column.type.kind in NUMBERS))}({column.name})"

    def select(self):
        every, form, group = self.keys() + self.others(), self.random.random(), ""
        if form < 0.45:
            selectors = "*"
        elif form < 0.8:
            selectors = ", ".join(map(self.selector, self.some(every)))
        elif form < 0.86:
            selectors = "DISTINCT " + names(self.partition + self.statics[:self.random.randint(0, 2)])
        else:
            selectors = ", ".join([self.random.choice(["count(*)", every[0].name])] + [self.aggregate(c) for c in self.some(every)])
        if self.chance(0.6 if form >= 0.86 else 0.03):
            group = " GROUP BY " + names(self.keys()[:self.random.randint(len(self.partition), len(self.keys()))])
        named, filtering = self.chance(0.6), self.chance(0.3)
        where = [self.equal(c, 0.2) for c in self.partition] if named else []
        if not named and self.chance(0.3):
            where += [f"token({names(self.partition)}) {self.random.choice(operators)} " + self.random.choice(
                [f"token({', '.join(c.type.pick(self.random, 2).literal for c in self.partition)})", str(self.random.randrange(-2 ** 63, 2 ** 63))])
                for operators in self.some([SLICES[:2], SLICES[2:]])]
        if (named or filtering) and self.chance(0.1 if "DISTINCT" in selectors else 0.7):
            where += self.clustering_relations(0.2 if filtering else 0.03)
        if self.chance(0.8 if filtering else 0.12):
            where += [self.filter(c) for c in self.some(every if self.chance(0.3) else self.others(), 2 if self.chance(0.3) else 1)]
        text = f"SELECT {'JSON ' if self.chance(0.08) else ''}{selectors} FROM {self.name}{' WHERE ' if where else ''}{' AND '.join(where)}{group}"
        if self.clustering and self.chance(0.3 if named else 0.02):
            text += " ORDER BY " + ", ".join(f"{c.name} {self.random.choice(['ASC', 'DESC'])}" for c in self.clustering[:self.random.choice([1, 1, 1, 2])])
        if self.chance(0.1):
            text += f" PER PARTITION LIMIT {self.random.randint(1, 2)}"
        if self.chance(0.2):
            text += f" LIMIT {self.random.choice([0] + [1, 2, 3, 7] * 5)}"
        return text + (" ALLOW FILTERING" if filtering else "")


def names(columns):
    return ", ".join(column.name for column in columns)
