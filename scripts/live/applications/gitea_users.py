"""The users of gitea-partitioned.sh. Arguments: the majority's site, the minority's, and a command of the last lines."""
import base64
import json
import random
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from http.cookiejar import CookieJar
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import HTTPCookieProcessor, ProxyHandler, Request, build_opener

MAJORITY, MINORITY, command, *arguments = sys.argv[1:]
PASSWORD = "secret-words"
PROJECTS = ["harbour/charts", "harbour/tides", "harbour/signals"]
USERS = {MAJORITY: ["ada", "ben", "cleo", "dan"], MINORITY: ["eve", "finn", "gus", "hana"]}
EVERYBODY = USERS[MAJORITY] + USERS[MINORITY]


class User:
    """Each public method without arguments is one action, in the project and with the issue that the user is looking at."""

    def __init__(self, site, name, seed=0):
        self.site, self.name, self.random = site, name, random.Random(f"{name}{seed}")
        self.cookies = CookieJar()
        self.browser = build_opener(ProxyHandler({}), HTTPCookieProcessor(self.cookies))
        self.project, self.comments, self.branches = PROJECTS[0], [], []

    def api(self, method, path, body=None):
        login = base64.b64encode(f"{self.name}:{PASSWORD}".encode()).decode()
        headers = {"Authorization": f"Basic {login}", "Content-Type": "application/json"}
        request = Request(f"{self.site}/api/v1/{path}", None if body is None else json.dumps(body).encode(), headers, method=method)
        return json.loads(build_opener(ProxyHandler({})).open(request, timeout=90).read() or "null")

    def repo(self, method, path, body=None):
        return self.api(method, f"repos/{self.project}/{path}".rstrip("/"), body)

    def page(self, path, **form):
        if form:
            self.page(path)
            form["_csrf"] = next(cookie.value for cookie in self.cookies if cookie.name == "_csrf")
        answer = self.browser.open(f"{self.site}/{path}", urlencode(form).encode() if form else None, timeout=90)
        answer.read()
        assert not form or not answer.url.endswith(path), f"the form {path} is refused"

    def git(self, script):
        origin = self.site.replace("//", f"//{self.name}:{PASSWORD}@") + f"/{self.project}.git"
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run(["sh", "-ec", f"git clone -q {origin} .; git config user.name x; git config user.email x@example.org; {script}"],
                           cwd=folder, env={"PATH": "/usr/bin:/bin", "HOME": folder}, check=True, capture_output=True, timeout=120)

    def word(self):
        return f"{self.name}{self.random.randrange(10 ** 6)}"

    def recent(self, kind):
        """Most attention goes to the newest few."""
        listed = self.repo("GET", f"issues?type={kind}&limit=30")
        return listed[min(int(self.random.expovariate(1 / 8)), len(listed) - 1)]["number"]

    def issue(self): return f"issues/{self.recent('issues')}"
    def pull(self): return f"pulls/{self.recent('pulls')}"
    def any_of(self, path): return self.random.choice(self.repo("GET", path))["id"]

    def own_comment(self):
        if not self.comments:
            self.comment()
        return self.comments.pop()

    def explore(self): self.page("explore/repos")
    def log_in(self): self.cookies.clear(); self.page("user/login", user_name=self.name, password=PASSWORD)
    def dashboard(self): self.page("")
    def repo_page(self): self.page(self.project)
    def issue_list(self): self.page(f"{self.project}/issues")
    def view_issue(self): self.page(f"{self.project}/{self.issue()}")
    def view_pull(self): self.page(f"{self.project}/{self.pull()}")
    def search_issues(self): self.page(f"{self.project}/issues?q=shoal")
    def profile(self): self.page(self.random.choice(EVERYBODY))
    def notifications(self): self.page("notifications")
    def git_clone(self): self.git("true")
    def new_issue(self): self.repo("POST", "issues", {"title": f"A shoal near {self.word()}", "body": "It is missing."})

    def comment(self, text="I agree."):
        made = self.repo("POST", f"{self.issue()}/comments", {"body": text})
        self.comments.append(f"repos/{self.project}/issues/comments/{made['id']}")

    def comment_with_mention(self): self.comment(f"What do you think, @{self.random.choice(EVERYBODY)}?")
    def edit_comment(self): self.api("PATCH", self.own_comment(), {"body": f"Or rather {self.word()}."})
    def delete_comment(self): self.api("DELETE", self.own_comment())
    def retitle_issue(self): self.repo("PATCH", self.issue(), {"title": f"A wreck near {self.word()}"})
    def close_issue(self): self.repo("PATCH", self.issue(), {"state": "closed"})
    def new_label(self): self.repo("POST", "labels", {"name": self.word(), "color": "#336699"})
    def label_issue(self): self.repo("POST", f"{self.issue()}/labels", {"labels": [self.any_of("labels")]})
    def new_milestone(self): self.repo("POST", "milestones", {"title": self.word()})
    def set_milestone(self): self.repo("PATCH", self.issue(), {"milestone": self.any_of("milestones")})
    def assign(self): self.repo("PATCH", self.issue(), {"assignees": [self.random.choice(EVERYBODY)]})
    def react(self): self.repo("POST", f"{self.issue()}/reactions", {"content": self.random.choice(["+1", "heart", "eyes"])})
    def track_time(self): self.repo("POST", f"{self.issue()}/times", {"time": 600})
    def star(self): self.api("PUT", f"user/starred/{self.project}")
    def watch(self): self.repo("PUT", "subscription")
    def mark_read(self): self.api("PUT", "notifications?to-status=read")
    def edit_profile(self): self.api("PATCH", "user/settings", {"location": self.word()})
    def edit_repo(self): self.repo("PATCH", "", {"description": f"Kept by {self.word()}"})
    def review_pull(self): self.repo("POST", f"{self.pull()}/reviews", {"event": "COMMENT", "body": "Looks right."})

    def git_push(self):
        branch = self.word()
        self.git(f"echo {branch} >{branch}; git add .; git commit -qm {branch}; git push -q origin HEAD:{branch}")
        return branch

    def new_pull(self): return self.repo("POST", "pulls", {"title": self.word(), "base": "main", "head": self.git_push()})["number"]
    def new_branch(self): self.repo("POST", "branches", {"new_branch_name": self.word()})

    def merge_pull(self):
        number = self.new_pull()
        subprocess.run(["sleep", "4"], check=True)  # Gitea first checks it for conflicts.
        self.repo("POST", f"pulls/{number}/merge", {"Do": "merge"})

    def commit_status(self):
        self.repo("POST", f"statuses/{self.repo('GET', 'branches/main')['commit']['id']}", {"state": "success", "context": self.word()})

    def release(self): self.repo("POST", "releases", {"tag_name": self.word(), "target_commitish": "main"})
    def new_repo(self): self.api("POST", "user/repos", {"name": self.word(), "auto_init": True})
    def new_token(self): self.api("POST", f"users/{self.name}/tokens", {"name": self.word(), "scopes": ["read:user"]})

    def sign_up(self):
        name = self.word()
        User(self.site, name).page("user/sign_up", user_name=name, email=f"{name}@example.org", password=PASSWORD, retype=PASSWORD)


# How often a user does each, among 200 actions.
WEIGHTS = dict(
    explore=2, log_in=2, dashboard=8, repo_page=8, issue_list=12, view_issue=30, view_pull=6, search_issues=3, profile=2, notifications=6,
    git_clone=2, new_issue=10, comment=26, comment_with_mention=8, edit_comment=4, delete_comment=2, retitle_issue=2, close_issue=6,
    new_label=1, label_issue=8, new_milestone=1, set_milestone=4, assign=6, react=8, track_time=3, star=1, watch=1, mark_read=6,
    edit_profile=1, edit_repo=1, review_pull=4, new_pull=2, git_push=4, new_branch=2, merge_pull=1, commit_status=3, release=1, new_repo=1,
    new_token=1, sign_up=1)


def succeeds(user, action):
    try:
        getattr(user, action)()
        return True
    except (OSError, AssertionError, subprocess.SubprocessError) as failure:
        print(f"{user.name}: {action} fails: {failure} {failure.read()[:200] if isinstance(failure, HTTPError) else ''}")
        return False


def prepare():
    root = User(MAJORITY, "root")
    root.api("POST", "orgs", {"username": "harbour"})
    owners = root.api("GET", "orgs/harbour/teams")[0]["id"]
    for name in EVERYBODY:
        root.api("POST", "admin/users", {"username": name, "email": f"{name}@example.org", "password": PASSWORD, "must_change_password": False})
        root.api("PUT", f"teams/{owners}/members/{name}")
    for project in PROJECTS + ["harbour/secret"]:
        root.api("POST", "orgs/harbour/repos", {"name": project.split("/")[1], "auto_init": True})
    team = [User(MAJORITY, name, "before") for name in EVERYBODY]
    for project in PROJECTS:
        for number, action in enumerate(["new_label"] * 5 + ["new_milestone"] * 2 + ["new_issue"] * 30 + ["new_pull"] * 3 + ["comment"] * 15):
            team[number % 8].project = project
            getattr(team[number % 8], action)()


def work(seed, actions):
    # An edit of a repository writes back all counters that Gitea has read. Beside other users it would lose their counts, in any database.
    edits = []

    def session(user):
        user.log_in()
        failures = 0
        for action in user.random.choices(list(WEIGHTS), list(WEIGHTS.values()), k=int(actions)):
            user.project = user.random.choices(PROJECTS, [3, 2, 1])[0]
            if action == "edit_repo":
                edits.append((user, user.project))
            else:
                failures += not succeeds(user, action)
        return failures

    users = [User(site, name, seed) for site, names in USERS.items() for name in names]
    with ThreadPoolExecutor(8) as pool:
        failures = list(pool.map(session, users))
    for user, project in edits:
        user.project = project
        failures[users.index(user)] += not succeeds(user, "edit_repo")
    print(f"of {4 * int(actions)} actions on each side, {sum(failures[:4])} fail in the majority and {sum(failures[4:])} in the minority")


def try_all():
    user = User(MINORITY, "eve", "all")
    user.log_in()
    done = sum(succeeds(user, action) for action in WEIGHTS)
    print(f"{done} of {len(WEIGHTS)} actions work in the minority")
    assert done >= 38


def edit_secret():
    User(MAJORITY, "ada").api("PATCH", "repos/harbour/secret", {"private": True})
    User(MINORITY, "eve").api("PATCH", "repos/harbour/secret", {"description": "corrected"})


{"prepare": prepare, "work": work, "try-all": try_all, "edit-secret": edit_secret}[command](*arguments)
