"""A ship's journal on Django. Argument: the database's URL."""
import sys
from urllib.parse import urlparse

import django
from django.conf import settings

url = urlparse(sys.argv[1])
settings.configure(
    SECRET_KEY="test",
    ALLOWED_HOSTS=["testserver"],
    ROOT_URLCONF=__name__,
    STATIC_URL="/static/",
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": url.path[1:],
                           "USER": url.username, "HOST": url.hostname, "PORT": url.port}},
    INSTALLED_APPS=[f"django.contrib.{app}" for app in ("admin", "auth", "contenttypes", "sessions", "messages", "postgres")],
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware",
                "django.contrib.auth.middleware.AuthenticationMiddleware",
                "django.contrib.messages.middleware.MessageMiddleware"],
    TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates", "APP_DIRS": True}],
)
django.setup()

from django.contrib import admin
from django.contrib.auth.models import Group, User
from django.contrib.postgres.fields import ArrayField, IntegerRangeField
from django.contrib.postgres.indexes import GinIndex
from django.contrib.postgres.search import SearchHeadline, SearchQuery, SearchRank, SearchVector
from django.core.management import call_command
from django.db import connection, models
from django.test import Client
from django.urls import path

urlpatterns = [path("admin/", admin.site.urls)]
WORDS = SearchVector("text", config="english")


class Entry(models.Model):
    text = models.TextField()
    crew = ArrayField(models.TextField())
    hours = IntegerRangeField()
    sender = models.GenericIPAddressField()

    class Meta:
        app_label = "journal"
        indexes = [GinIndex(WORDS, name="entry_words"), GinIndex(fields=["crew"], name="entry_crew")]


def administer() -> None:
    call_command("migrate", verbosity=0)
    browser = Client()
    browser.force_login(User.objects.create_superuser("ada"))
    assert browser.get("/admin/auth/group/add/").status_code == 200
    assert browser.post("/admin/auth/group/add/", {"name": "deck", "permissions": [1, 2]}).status_code == 302
    assert b"deck" in browser.get("/admin/auth/group/?q=dec").content
    call_command("dumpdata", "auth.group", output="groups.json", verbosity=0)
    Group.objects.all().delete()
    call_command("loaddata", "groups.json", verbosity=0)
    assert [group.permissions.count() for group in Group.objects.iterator(chunk_size=1)] == [2]


def search() -> None:
    with connection.schema_editor() as editor:
        editor.create_model(Entry)
    Entry.objects.create(text="Sailed past the islands", crew=["Ada", "Bo"], hours=(4, 8), sender="10.0.0.1")
    Entry.objects.create(text="Mended sails while sailing", crew=["Bo"], hours=(8, 12), sender="::1")
    query = SearchQuery("sail -anchor", config="english", search_type="websearch")
    found = Entry.objects.annotate(words=WORDS).filter(words=query).order_by(SearchRank(WORDS, SearchQuery("sail", config="english")).desc())
    headlines = [entry.shown for entry in found.annotate(shown=SearchHeadline("text", query, config="english"))]
    assert headlines == ["Mended <b>sails</b> while <b>sailing</b>", "<b>Sailed</b> past the islands"], headlines
    assert Entry.objects.get(crew__contains=["Ada"], hours__contains=5).sender == "10.0.0.1"
    call_command("inspectdb", "journal_entry", stdout=open("models.py", "w"))


administer()
search()
