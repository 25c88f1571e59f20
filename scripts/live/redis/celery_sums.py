"""Celery with database 2 of the node NODE as its broker and its result backend."""
import os
import time

from celery import Celery, chain, chord, group
from ports import eventually, said, url

address = url(os.environ["NODE"], 2)
app = Celery("celery_sums", broker=address, backend=address)


@app.task
def add(a, b):
    return a + b


@app.task
def total(numbers):
    return sum(numbers)


@app.task
def now():
    return time.time()


@app.task(bind=True, acks_late=True)
def flaky(task, failures):
    if task.request.retries < failures:
        raise task.retry(exc=ValueError("not yet"), countdown=0.2, max_retries=2)
    return task.request.retries


def check():
    eventually("both workers answer a broadcast", lambda: len(app.control.ping(timeout=2, limit=2)) == 2)
    assert group(add.s(n, n) for n in range(100))().get(60) == list(range(0, 200, 2))
    assert chain(add.s(1, 2), add.s(4), add.s(8))().get(60) == 15
    assert chord(add.s(n, 1) for n in range(50))(total.s()).get(60) == 1275
    assert all(add.delay(n, 0).get(60) == n for n in range(50))
    said("two workers ran a group of 100, a chain, a chord of 50, and 50 tasks in turn")

    began = time.time()
    revoked = now.apply_async(countdown=5)
    revoked.revoke()
    assert now.apply_async(countdown=2, priority=6).get(60) >= began + 2
    eventually("a task is revoked", lambda: revoked.state == "REVOKED")
    assert flaky.delay(2).get(60) == 2
    failed = flaky.delay(3)
    assert isinstance(failed.get(60, propagate=False), ValueError)
    assert 0 < app.backend.client.ttl(app.backend.get_key_for_task(failed.id)) <= 86400
    said("countdown, revocation, retries and a failure")

    counts = [each["total"]["celery_sums.add"] for each in app.control.inspect(timeout=20, limit=2).stats().values()]
    assert sum(counts) == 203, counts
    eventually("all tasks are acknowledged", lambda: not app.backend.client.exists("unacked", "celery"))
    said(f"the workers count {counts} additions")
