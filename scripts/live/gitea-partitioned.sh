#!/usr/bin/env bash
# An unmodified Gitea runs on each side of a partition, in a database with on_partition = 'continue'. In the minority a user
# tries 40 kinds of actions. Then four users on each side work in the same three repositories. SEED and ACTIONS (for each user)
# vary that. Both servers share Git's files, which are no concern of the database. It needs root, for a mount namespace each.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"
. "$sources/tentative.sh"

[ "$(id -u)" = 0 ] || skip "it needs root"
from_conda --no-deps gitea
[ -z "${INSTALL_ONLY:-}" ] || skip "installed"
begin_cluster --faults-allowed
url=$(sql_url 1)
cd "$work"
mkdir -p gitea/{host,repositories,1,3} && cp "$installed/bin/gitea" gitea

configure() { # NODE
    native[100 + $1]=$(free_port)
    printf '%s\n' '[database]' DB_TYPE=postgres "HOST=127.0.0.1:$(sql_port "${native[$1]}")" NAME=capstan USER=capstan \
        '[server]' HTTP_ADDR=127.0.0.1 "HTTP_PORT=${native[100 + $1]}" DISABLE_SSH=true OFFLINE_MODE=true \
        '[repository]' "ROOT=$work/gitea/repositories" '[security]' INSTALL_LOCK=true 'PASSWORD_HASH_ALGO=pbkdf2$100$50' \
        '[cron.update_checker]' ENABLED=false '[indexer]' ISSUE_INDEXER_TYPE=db >"gitea/$1/app.ini"
}
# Git's hooks name the configuration by its path, so each server has its own under the same one.
gitea() { # NODE ARGUMENT...
    exec unshare --mount sh -c 'mount --bind "$0" gitea/host && exec "$@"' "gitea/$1" "${unprivileged[@]}" env "HOME=$work/gitea/host" \
        "$work/gitea/gitea" --work-path "$work/gitea/host" --config "$work/gitea/host/app.ini" "${@:2}"
}
site() { echo "http://127.0.0.1:${native[100 + $1]}"; }
users() { python3 -B "$sources/gitea_users.py" "$(site 1)" "$(site 3)" "$@"; }

configure 1 && configure 3
give_to_nobody gitea
(gitea 1 migrate) >migration.log 2>&1 || fail "$(tail migration.log)"
(gitea 1 admin user create --admin --username root --password secret-words --email root@example.org --must-change-password=false) >/dev/null
for n in 1 3; do
    serve gitea $n web
    await_page "$(site $n)/api/healthz"
done
begin_sides 'updated_unix, last_login_unix'
quietly run_sql -c "alter table repository set (stamps = 'size, git_size')" # Gitea measures them anew after each push.
users prepare
said "the projects are there"

cut_off
users work "${SEED:-1}" "${ACTIONS:-100}"
users try-all
users edit-secret
sleep 5 # Gitea writes notifications in the background.
heal_and_judge "detail ~ '^INSERT INTO issue_index|duplicate key'"

# Gitea itself does not count the reviews of a pull request when they are written.
expect "select count(*) from issue where not is_pull and num_comments <> (select count(*) from comment where issue_id = issue.id and type in (0, 22))" 0
expect "select name, stored, counted from repository r, lateral (
    select array[num_issues, num_closed_issues, num_pulls, num_stars]::bigint[] as stored, array[
        count(*) filter (where not is_pull), count(*) filter (where is_closed and not is_pull), count(*) filter (where is_pull),
        (select count(*) from star where repo_id = r.id)] as counted from issue where repo_id = r.id) numbers where stored <> counted" ""
expect "select count(*) from label where num_issues <> (select count(*) from issue_label where label_id = label.id)" 0
expect "select count(*) from milestone where num_issues <> (select count(*) from issue where milestone_id = milestone.id)" 0
for table in comment reaction issue_label issue_assignees tracked_time; do
    expect "select count(*) from $table where issue_id not in (select id from issue)" 0
done
expect "select is_private, description from repository where name = 'secret'" 't|corrected'
for n in 1 3; do ! curl -fs -o /dev/null "$(site $n)/harbour/secret" || fail "a visitor sees the private repository"; done
expect "check database" ""
