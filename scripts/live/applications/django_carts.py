"""Django's part of orms-partitioned.sh. Its keys are identity columns."""
import sys
from urllib.parse import urlparse

import django
from django.conf import settings
from django.db import connection, models, transaction

url, side = urlparse(sys.argv[1]), sys.argv[2]
settings.configure(DATABASES={"default": {
    "ENGINE": "django.db.backends.postgresql", "NAME": url.path[1:], "USER": url.username, "HOST": url.hostname, "PORT": url.port}})
django.setup()


class Cart(models.Model):
    owner = models.CharField(max_length=20, db_index=True)
    item = models.TextField()
    quantity = models.PositiveIntegerField(default=1)

    class Meta:
        app_label = "shop"
        db_table = "django_carts"


if side == "create":
    with connection.schema_editor() as editor:
        editor.create_model(Cart)
    Cart.objects.create(owner="both", item="anchor")
    sys.exit()
rope, _ = Cart.objects.bulk_create(Cart(owner=side, item=item) for item in ("rope", "sail"))
Cart.objects.get_or_create(owner=side, item="oar")
with transaction.atomic():
    Cart.objects.filter(pk=rope.pk).update(quantity=2)
    Cart.objects.filter(owner=side, item="sail").delete()
    shared = Cart.objects.get(owner="both")
    if side == "left":
        shared.item = "chain"
    else:
        shared.quantity = 9
    shared.save()
assert Cart.objects.filter(owner=side).count() == 2
