"""Celery in redis-failover.sh, on the node NODE. As a program, it enqueues the jobs FIRST to LAST."""
import os
import sys
import time

from celery import Celery
from ports import url

app = Celery("celery_jobs", broker=url(os.environ["NODE"], 0))


def append(file, line):
    with open(file, "a") as out:
        out.write(f"{line}\n")


@app.task(name="note")
def note(number):
    append("runs", number)


if __name__ == "__main__":
    for number in range(int(sys.argv[1]), int(sys.argv[2]) + 1):
        try:
            note.delay(number)
            append("acknowledged", number)
        except Exception as error:
            append("unacknowledged", f"{number} {type(error).__name__} {str(error).split()[0]}")
            time.sleep(1)
