#!/usr/bin/env bash
# Django's admin site runs on each side of a partition, in a database with on_partition = 'continue'. Four users on each side
# keep the same records of a marina. SEED and ACTIONS (for each user) vary that.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"
. "$sources/tentative.sh"
. "$sources/python-libraries.sh"

[ -z "${INSTALL_ONLY:-}" ] || skip "installed"
begin_cluster --faults-allowed
url=$(sql_url 1)
cd "$work"

"$python" -m django startproject marina .
"$python" manage.py startapp yard
cp "$sources/django_yard.py" yard/models.py
printf 'from . import models\nadmin.site.register([models.Boat, models.Job, models.Note, models.Tag])\n' >>yard/admin.py
cat >>marina/settings.py <<'END'
INSTALLED_APPS.append("yard")
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "capstan", "USER": "capstan", "HOST": "127.0.0.1"}}
END
export PGPORT=$(sql_port "${native[1]}")
quietly "$python" manage.py makemigrations
quietly "$python" manage.py migrate
begin_sides 'changed_at, last_login'
quietly "$python" manage.py shell -c '
for name in "ada ben cleo dan eve finn gus hana".split(): User.objects.create_superuser(name, password="anchor")
for n in range(6): Tag.objects.create(name=f"tag{n}")
for n in range(10): Boat.objects.create(name=f"boat{n}")
for n in range(90): Job.objects.create(boat_id=n % 10 + 1, title=f"job{n}")'

for n in 1 3; do
    native[100 + n]=$(free_port)
    PGPORT=$(sql_port "${native[n]}") serve "$python" manage.py runserver --noreload "127.0.0.1:${native[100 + n]}"
    await_page "http://127.0.0.1:${native[100 + n]}/admin/login/"
done
cut_off
"$python" -B "$sources/django_users.py" "http://127.0.0.1:${native[101]}" "http://127.0.0.1:${native[103]}" "${SEED:-1}" "${ACTIONS:-100}"
# The admin site saves whole rows without a lock, so two users of one side can lose a count, as they can in PostgreSQL.
miscounted="select id from yard_job where notes <> (select count(*) from yard_note where job_id = yard_job.id)"
raced=$(for n in 1 3; do at_side "$n" "$miscounted"; done | paste -s -d, -)
said "jobs that Django has miscounted within one side: ${raced:-none}"
heal_and_judge "detail ~ 'duplicate key'"

expect "$miscounted and id <> all ('{$raced}')" ""
expect "check database" ""
