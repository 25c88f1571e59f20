"""RQ in database 6: the producer is on n1, and a worker with a scheduler on n2."""
import subprocess
import sys
from datetime import timedelta

import redis
from ports import eventually, said, url
from rq import Queue, Retry, Worker
from rq.command import send_shutdown_command


def divide(a, b):
    return a / b


def check():
    connection = redis.from_url(url(1, 6))
    queue = Queue("reports", connection=connection)
    worker = subprocess.Popen([sys.executable, "-m", "rq.cli", "worker", "--url", url(2, 6), "--name", "clerk", "--with-scheduler",
                               "--logging_level", "CRITICAL", "reports"])
    try:
        jobs = [queue.enqueue(divide, number, 2) for number in range(20)]
        later = queue.enqueue_in(timedelta(seconds=2), divide, 9, 3)
        dependent = queue.enqueue(divide, 8, 2, depends_on=later)
        failing = queue.enqueue(divide, 1, 0, retry=Retry(max=2))
        eventually("the jobs end", lambda: dependent.is_finished and failing.is_failed and jobs[-1].is_finished)
        assert [job.return_value() for job in [*jobs, later, dependent]] == [number / 2 for number in range(20)] + [3, 4]
        assert "ZeroDivisionError" in failing.latest_result().exc_string and queue.failed_job_registry.get_job_ids() == [failing.id]
        assert [each.successful_job_count for each in Worker.all(connection)] == [22]
        send_shutdown_command(connection, "clerk")
        assert worker.wait(60) == 0
        said("22 jobs ran, one scheduled and one dependent; one failed after its retries; a message stopped the worker")
    finally:
        worker.terminate()
