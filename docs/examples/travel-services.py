#!/usr/bin/env python3
"""The three services of travel.yaml: flights, hotels and payments, on 127.0.0.1.

    travel-services.py [--port 7601] [--faults]

POST /bookings books, POST /cancellations cancels, and GET /books shows all bookings. Hotels have
no room in Atlantis, and payments decline more than 1000. With --faults, the first attempts of every
request fail, hang and answer twice. Books shows what a service must do with a saga's keys.
"""
import argparse
import json
import threading
import time
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

HANG_SECONDS = 3


class Books:
    """What one service stores. A real one runs each method as one transaction of its database."""

    def __init__(self, name, refusal):
        self.name, self.refusal = name, refusal
        self.lock = threading.Lock()
        self.answers = {}  # by idempotency key
        self.bookings = {}  # by idempotency key

    def book(self, key, order):
        with self.lock:
            if key not in self.answers:  # a repeated request gets the first answer
                self.answers[key] = self.decide(key, order)
            return self.answers[key]

    def decide(self, key, order):
        if self.refusal(order):
            return 422, {"error": self.refusal(order)}
        number = f"{self.name}-{len(self.bookings) + 1}"
        self.bookings[key] = {"number": number, "order": order, "state": "booked"}
        return 201, {"number": number}

    def cancel(self, booking_key):
        with self.lock:
            if booking_key in self.bookings:
                self.bookings[booking_key]["state"] = "cancelled"
            # The booking may still be on its way. It must then be refused.
            self.answers[booking_key] = 410, {"error": "this booking was cancelled"}
            return 200, {}

    def show(self):
        with self.lock:
            return 200, [dict(booking, key=key) for key, booking in self.bookings.items()]


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.answer(*self.server.books.show())

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.order = json.loads(body or "{}")
        self.key = self.headers["Idempotency-Key"]
        self.server.attempts[self.key] += 1
        if self.server.faults:
            self.misbehave(self.server.attempts[self.key])
        else:
            self.answer(*self.carry_out())

    def carry_out(self):
        if self.path == "/cancellations":
            return self.server.books.cancel(self.headers["Capstan-Compensates"])
        return self.server.books.book(self.key, self.order)

    def misbehave(self, attempt):
        if attempt == 1:
            self.log("fails")
            self.answer(503, {"error": "try again"})
        elif attempt == 2:  # takes effect when the saga has stopped waiting
            self.log("hangs")
            time.sleep(HANG_SECONDS)
            self.answer(*self.carry_out())
        else:  # as behind a proxy that repeats requests
            self.log("answers twice")
            self.answer(*self.carry_out())
            self.answer(*self.carry_out())

    def answer(self, status, value):
        body = json.dumps(value).encode()
        try:
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.send_header("Connection", "close")
            self.end_headers()
            self.wfile.write(body)
        except ConnectionError:
            pass  # the caller has gone

    def log_request(self, code="-", size="-"):
        if self.command == "POST":
            self.log(code)

    def log(self, what):
        print(f"{self.server.books.name} {self.path} {self.key} {what}\n", end="", flush=True)


SERVICES = [
    Books("flight", lambda order: None),
    Books("hotel", lambda order: order["city"] == "Atlantis" and "no room in Atlantis"),
    Books("payment", lambda order: order["amount"] > 1000 and "the card was declined"),
]

if __name__ == "__main__":
    options = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    options.add_argument("--port", type=int, default=7601, help="the first of three ports")
    options.add_argument("--faults", action="store_true", help="fail, hang and answer twice")
    given = options.parse_args()
    for port, books in enumerate(SERVICES, given.port):
        server = ThreadingHTTPServer(("127.0.0.1", port), Handler)
        server.books, server.faults, server.attempts = books, given.faults, Counter()
        threading.Thread(target=server.serve_forever, daemon=True).start()
    print(f"ready on 127.0.0.1:{given.port} to {port}", flush=True)
    try:
        threading.Event().wait()
    except KeyboardInterrupt:
        pass
