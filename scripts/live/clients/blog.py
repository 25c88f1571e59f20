"""Migrates, uses and inspects a small blog with Django. Takes the URL of one node."""
import datetime
import io
import sys
from urllib.parse import urlparse

import django
from django.conf import settings
from django.core.management import call_command
from django.db import IntegrityError, connection, models, transaction

url = urlparse(sys.argv[1])
settings.configure(
    SECRET_KEY="test", USE_TZ=True, DEFAULT_AUTO_FIELD="django.db.models.BigAutoField",
    INSTALLED_APPS=["django.contrib." + app for app in ("auth", "contenttypes", "sessions", "sites")],
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": url.path[1:],
                           "USER": url.username or "capstan", "HOST": url.hostname, "PORT": url.port}})
django.setup()
from django.contrib.auth.models import User


class Post(models.Model):
    author = models.ForeignKey(User, models.CASCADE)
    slug = models.SlugField(unique=True)
    extra = models.JSONField(default=dict)
    reading = models.DurationField(default=datetime.timedelta(minutes=3))
    created = models.DateTimeField(auto_now_add=True)
    views = models.PositiveIntegerField(default=0)

    class Meta:
        app_label = "auth"


call_command("migrate", verbosity=0)
with connection.schema_editor() as editor:
    editor.create_model(Post)
ada, _ = User.objects.get_or_create(username="ada")
Post.objects.bulk_create(Post(author=ada, slug=f"p{n}", extra={"rank": n}) for n in range(300))
assert Post.objects.last().slug == "p299"
assert Post.objects.filter(extra__rank__lt=10, slug__istartswith="P").update(views=models.F("views") + 1) == 10
assert User.objects.annotate(total=models.Sum("post__views")).get().total == 10
assert len(Post.objects.datetimes("created", "year")) == 1
assert sum(1 for _ in Post.objects.iterator(chunk_size=70)) == 300
try:
    with transaction.atomic():
        Post.objects.select_for_update().filter(slug="p1").update(author_id=99)
    sys.exit("a post has no author")
except IntegrityError:
    pass
inspected = io.StringIO()
call_command("inspectdb", "auth_post", stdout=inspected)
assert "slug = models.CharField(unique=True, max_length=50)" in inspected.getvalue(), inspected.getvalue()
assert ada.delete()[0] == 301
call_command("flush", interactive=False, verbosity=0)
with connection.schema_editor() as editor:
    editor.delete_model(Post)
call_command("migrate", "auth", "zero", verbosity=0)
print("Django", django.__version__, "works")
