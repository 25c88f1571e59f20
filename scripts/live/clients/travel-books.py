"""Checks the books of the travel services against what the cluster says; saga-travel.sh runs it.

    travel-books.py FOLDER FIRST_PORT

FOLDER has `rounds` (saga, step, action or compensation), `SAGA.json`, `trips.csv` and `miles.tsv`.
"""
import csv
import json
import sys
import urllib.request
from pathlib import Path

folder, first_port = Path(sys.argv[1]), int(sys.argv[2])
direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
books = {
    service: json.load(direct.open(f"http://127.0.0.1:{port}/books"))
    for port, service in enumerate(["flight", "hotel", "payment"], first_port)
}
trips = {row["id"]: row for row in csv.DictReader((folder / "trips.csv").open())}
miles = dict(line.split("\t") for line in (folder / "miles.tsv").read_text().splitlines())


def was_interrupted(timeline, step, phase):
    """Whether another node took over between the first attempt and the end of the step."""
    events = [it["event"] for it in timeline if it["step"] == step or it["event"] == "taken_over"]
    prefix = "step" if phase == "action" else phase
    return "taken_over" in events[events.index(f"{prefix}_started") : events.index(f"{prefix}_done")]


def check(name, step, phase):
    saga = json.loads((folder / f"{name}.json").read_text())
    own = {key: [it for it in book if it["order"]["trip"] == name] for key, book in books.items()}
    found = {service: [it["state"] for it in bookings] for service, bookings in own.items()}
    found.update(saga=saga["state"], trip=trips[name]["state"], miles=miles.get(name))
    print(f"killed in the {phase} of {step}: {found}")
    if phase == "action":
        booked = ["booked"]
        assert found == dict(flight=booked, hotel=booked, payment=booked, saga="done", trip="booked", miles="400")
        assert all(trips[name][it] == own[it][0]["number"] for it in ["flight", "hotel"]), trips[name]
    else:
        undone = ["cancelled"]
        assert found == dict(flight=undone, hotel=undone, payment=[], saga="failed", trip="cancelled", miles=None)
    assert was_interrupted(saga["timeline"], step, phase), "the kill missed the step"


rounds = [line.split() for line in (folder / "rounds").read_text().splitlines()]
for each in rounds:
    check(*each)
assert set(trips) == {each[0] for each in rounds}, "a refused file has run a step"
