"""The users of django-tentative.sh. Arguments: the majority's site, the minority's, a seed, and the actions of each user."""
import random
import re
import sys
from concurrent.futures import ThreadPoolExecutor
from html.parser import HTMLParser
from urllib.parse import urlencode
from urllib.request import HTTPCookieProcessor, ProxyHandler, build_opener

MAJORITY, MINORITY, seed, actions = sys.argv[1:]


class Form(HTMLParser):
    """The values that a browser would send for a page's fields."""

    def __init__(self, page):
        super().__init__()
        self.values, self.field = {}, None
        self.feed(page)

    def handle_starttag(self, tag, attributes):
        attributes = dict(attributes)
        if tag == "input" and attributes.get("type") not in ("submit", "search"):
            self.values[attributes["name"]] = [attributes.get("value", "")]
        elif tag in ("select", "textarea"):
            self.field = self.values[attributes["name"]] = []
        elif tag == "option" and "selected" in attributes:
            self.field.append(attributes["value"])

    def handle_data(self, data):
        if self.lasttag == "textarea" and not self.field:
            self.field.append(data.strip())


class User:
    def __init__(self, site, name):
        self.site, self.name, self.random = site, name, random.Random(name + seed)
        self.browser = build_opener(ProxyHandler({}), HTTPCookieProcessor())

    def page(self, path):
        return self.browser.open(f"{self.site}/admin/{path}", timeout=90).read().decode()

    def submit(self, path, **changes):
        values = Form(self.page(path)).values
        for name, change in changes.items():
            values[name] = change(values[name]) if callable(change) else [change]
        url = f"{self.site}/admin/{path}"
        assert self.browser.open(url, urlencode(values, doseq=True).encode(), timeout=90).url != url, f"{path} is refused"

    def recent(self, model):
        """Most attention goes to the newest few."""
        ids = re.findall(rf'/yard/{model}/(\d+)/change/', self.page(f"yard/{model}/"))
        return ids[min(int(self.random.expovariate(1 / 24)), len(ids) - 1)] if len(ids) > 24 else self.random.choice(ids)

    def word(self): return f"{self.name}{self.random.randrange(10 ** 6)}"
    def edit(self, model, **changes): self.submit(f"yard/{model}/{self.recent(model)}/change/", **changes)

    def log_in(self):
        self.browser = build_opener(ProxyHandler({}), HTTPCookieProcessor())
        self.submit("login/", username=self.name, password="anchor")

    def view_job(self): self.page(f"yard/job/{self.recent('job')}/change/")
    def new_job(self): self.submit("yard/job/add/", boat=self.recent("boat"), title=self.word())
    def new_note(self): self.submit("yard/note/add/", job=self.recent("job"), text=self.word())
    def retitle(self): self.edit("job", title=self.word())
    def describe(self): self.edit("job", description=self.word())
    def finish(self): self.edit("job", state="done")
    def assign(self): self.edit("job", worker=self.random.randint(1, 8))
    def tag(self): self.edit("job", tags=lambda old: old + [self.random.randint(1, 6)])
    def new_boat(self): self.submit("yard/boat/add/", name=self.word())
    def move_boat(self): self.edit("boat", berth=self.word())
    def delete_job(self): self.submit(f"yard/job/{self.recent('job')}/delete/")

    def edit_note(self):
        self.new_note()
        self.edit("note", text=self.word())


# How often a user does each, among 100 actions.
WEIGHTS = dict(log_in=2, view_job=35, new_job=10, new_note=25, edit_note=3, retitle=2, describe=4, finish=6, assign=5, tag=5, new_boat=1,
               move_boat=1, delete_job=1)


def work(user):
    user.log_in()
    failures = 0
    for action in user.random.choices(list(WEIGHTS), list(WEIGHTS.values()), k=int(actions)):
        try:
            getattr(user, action)()
        except (OSError, AssertionError) as failure:
            print(f"{user.name}: {action} fails: {failure}")
            failures += 1
    return failures


users = [User(MAJORITY, name) for name in ("ada", "ben", "cleo", "dan")] + [User(MINORITY, name) for name in ("eve", "finn", "gus", "hana")]
with ThreadPoolExecutor(8) as pool:
    failed = list(pool.map(work, users))
print(f"of {4 * int(actions)} actions on each side, {sum(failed[:4])} fail in the majority and {sum(failed[4:])} in the minority")
assert sum(failed[4:]) <= int(actions) / 5
