"""Uses the database at the given URL as an application with psycopg2 would."""

import io
import sys
import threading
from datetime import datetime, timedelta, timezone
from decimal import Decimal

import psycopg2
from psycopg2.extras import Json, execute_values

connection = psycopg2.connect(sys.argv[1])
cursor = connection.cursor()


def rows(sql, *values):
    cursor.execute(sql, values)
    return cursor.fetchall()


def error_of(sql):
    try:
        cursor.execute(sql)
    except psycopg2.Error as error:
        connection.rollback()
        return error
    raise AssertionError(f"no error: {sql}")


cursor.execute("drop table if exists orders")
cursor.execute(
    "create table orders (id serial primary key, item text unique, price numeric(8, 2),"
    " placed timestamptz, wait interval, tags text[], extra jsonb, photo bytea)"
)
order = ("it's é\\", Decimal("9.90"), datetime.now(timezone.utc), timedelta(1, 2, 3), ["a b", None])
insert = "insert into orders values (default, %s, %s, %s, %s, %s, %s, %s) returning *"
[(*stored, photo)] = rows(insert, *order, Json({"n": [1]}), b"\0\xff")
assert (*stored, bytes(photo)) == (1, *order, {"n": [1]}, b"\0\xff"), stored

execute_values(cursor, "insert into orders (item) values %s", [(str(n),) for n in range(250)])
cursor.copy_from(io.StringIO("copied\t1.5\n"), "orders", columns=("item", "price"))
connection.commit()

exported = io.StringIO()
cursor.copy_expert("copy (select item, price from orders where price < 2) to stdout csv", exported)
assert exported.getvalue() == "copied,1.50\n"

with connection.cursor("on_server") as on_server:
    on_server.itersize = 100
    on_server.execute("select id from orders")
    assert sum(1 for _ in on_server) == 252

duplicate = error_of("insert into orders (item) values ('copied')")
assert (duplicate.pgcode, duplicate.diag.constraint_name) == ("23505", "orders_item_key")

threading.Timer(1, connection.cancel).start()
assert error_of("select pg_sleep(60)").pgcode == "57014"

connection.set_session(isolation_level="serializable", readonly=True)
assert error_of("delete from orders").pgcode == "25006"
print("psycopg2", psycopg2.__version__, "works")
