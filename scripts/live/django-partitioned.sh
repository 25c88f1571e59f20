#!/usr/bin/env bash
# A project as `django-admin startproject` makes it, with a model that has a foreign key and a unique field. ALTER TABLE alone
# makes that model, the sessions and the admin's log available. A user then edits the model on both sides of a partition.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

. "$sources/python-libraries.sh"
[ -z "${INSTALL_ONLY:-}" ] || skip "installed"
begin_cluster --faults-allowed
url=$(sql_url 1)
cd "$work"

"$python" -m django startproject marina .
"$python" manage.py startapp fleet
cat >>marina/settings.py <<'END'
INSTALLED_APPS.append("fleet")
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "capstan", "USER": "capstan", "HOST": "127.0.0.1"}}
END
cat >>fleet/models.py <<'END'
class Boat(models.Model):
    owner = models.ForeignKey("auth.User", models.CASCADE)
    name = models.CharField(max_length=20, unique=True)
    note = models.TextField()
END
printf 'from .models import Boat\nadmin.site.register(Boat)\n' >>fleet/admin.py
export PGPORT=$(sql_port "${native[1]}")
quietly "$python" manage.py makemigrations
quietly "$python" manage.py migrate
quietly "$python" manage.py shell -c '
ann = User.objects.create_user("ann", password="anchor", is_staff=True)
ann.user_permissions.set(Permission.objects.filter(content_type__app_label="fleet"))
User.objects.create_user("bob")
Boat.objects.bulk_create(Boat(owner=ann, name=name) for name in ("Tern", "Gull"))'

for table in django_session django_admin_log fleet_boat; do
    quietly run_sql -c "alter table $table set (replication = 'multi_primary')"
done
for table in django_content_type auth_{user,group,permission,user_groups,user_user_permissions,group_permissions}; do
    run_sql -c "select * from capstan_advise('$table', 'consistency = ''bounded(1h)''')" | grep -q revoked || fail "no warning for $table"
    quietly run_sql -c "alter table $table set (consistency = 'bounded(1h)')"
done

for n in 1 3; do
    native[100 + n]=$(free_port)
    PGPORT=$(sql_port "${native[n]}") serve "$python" manage.py runserver --noreload "127.0.0.1:${native[100 + n]}"
    await_page "http://127.0.0.1:${native[100 + n]}/admin/login/"
done
submit() { "$python" "$sources/django_fleet.py" "http://127.0.0.1:${native[100 + $1]}/admin/$2" "${@:3}"; } # NODE PAGE FIELD...
quietly submit 1 login/ username=ann password=anchor next=/admin/

quietly on 1 fault cut n3 --for 10m
sleep 10
quietly submit 3 fleet/boat/1/change/ owner=2 name=Tern note=minority
quietly submit 1 fleet/boat/2/change/ owner=1 name=Skua note=majority
said "both sides have edited a boat"
! submit 3 fleet/boat/1/change/ owner=2 name=Skua note=twice 2>/dev/null || fail "the minority has claimed a name"
grep -q CannotConnectNow server.log || fail "$(tail -n 40 server.log)"

quietly on 1 fault heal
has_both_edits() {
    [ "$(run_sql -c 'select owner_id, name, note from fleet_boat order by id' -c 'select count(*) from django_admin_log' | xargs)" = \
        '2|Tern|minority 1|Skua|majority 2' ]
}
for n in 1 3; do url=$(sql_url $n) within 30 "n$n has both edits" has_both_edits; done
quietly "$python" manage.py shell -c 'User.objects.get(username="bob").delete()'
expect "select name from fleet_boat" Skua
expect "check database" ""
