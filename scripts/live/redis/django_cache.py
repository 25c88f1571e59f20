"""Django's cache and its sessions, on the durable database 5 and on database 1, which has 16 MiB of memory."""
import os
import time

import django
import redis
from django.conf import settings
from ports import PORTS, eventually, said, url

DATABASES = {"durable": 5, "memory": 1}
BACKEND = "django.core.cache.backends.redis.RedisCache"
settings.configure(SECRET_KEY="test", SESSION_CACHE_ALIAS="durable1", CACHES={
    f"{kind}{node}": {"BACKEND": BACKEND, "LOCATION": url(node, number)} for kind, number in DATABASES.items() for node in PORTS})
django.setup()

from django.contrib.sessions.backends.cache import SessionStore  # noqa: E402
from django.core.cache import caches  # noqa: E402

for kind in DATABASES:
    first, second, third = (caches[f"{kind}{node}"] for node in PORTS)
    page = {"title": "Tides", "image": os.urandom(300_000)}
    first.set("page", page, None)
    assert second.get("page") == page and not third.add("page", 1) and third.add("visits", 1)
    assert [each.incr("visits", 2) for each in (first, second, third)] == [3, 5, 7] and first.decr("visits") == 6
    rows = {f"row{number}": [number] for number in range(200)}
    second.set_many(rows, 600)
    assert third.get_many([*rows, "absent"]) == rows
    first.delete_many(list(rows)[1:])
    assert second.get_many(rows) == {"row0": [0]} and third.get_or_set("row1", "new") == "new"
    assert first.incr_version("row0") == 2 and second.get("row0", version=2) == [0] and not second.has_key("row0")
    assert third.touch("row1", None) and third.touch("page", 1)
    time.sleep(1.5)
    assert first.get("page") is None and first.get("row1") == "new"
    second.clear()
    assert third.get("visits") is None
    said(f"{kind}: values, counters, versions and timeouts are the same on all nodes")

session = SessionStore()
session["user"] = "ann"
session.create()
session.cycle_key()
assert SessionStore(session.session_key)["user"] == "ann"

PAGES, page = 2400, os.urandom(20_000)
first.set("popular", "kept")
for number in range(PAGES):
    caches[f"memory{number % 3 + 1}"].set(f"page{number}", page)
    if number % 20 == 0:
        assert second.get("popular") == "kept", f"a key in use was evicted after {number} pages"
kept = [number for number in range(PAGES) if third.has_key(f"page{number}")]
assert 200 < len(kept) <= (16 << 20) / len(page) and kept[0] > 0 and kept[-1] == PAGES - 1, kept
assert all(first.get(f"page{number}") == page for number in kept)
eventually("DBSIZE counts the keys that are left", lambda: redis.from_url(url(1, 1)).dbsize() == len(kept) + 1, 20)
said(f"memory: of {PAGES} pages of 20 kB, {len(kept)} are left, each whole; the oldest is number {kept[0]}")
