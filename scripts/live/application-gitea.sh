#!/usr/bin/env bash
# Gitea migrates its schema, and a user creates a repository and an issue and finds them.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_conda --no-deps gitea
begin_database
port=$(free_port) && site=http://127.0.0.1:$port
mkdir gitea && cp "$installed/bin/gitea" gitea
printf '%s\n' '[database]' DB_TYPE=postgres "HOST=$sql_host:$sql_port" "NAME=$database" USER=capstan \
    '[server]' HTTP_ADDR=127.0.0.1 "HTTP_PORT=$port" DISABLE_SSH=true OFFLINE_MODE=true '[security]' INSTALL_LOCK=true \
    '[picture]' DISABLE_GRAVATAR=true '[cron.update_checker]' ENABLED=false '[indexer]' ISSUE_INDEXER_TYPE=db >gitea/app.ini
give_to_nobody gitea
gitea=("${unprivileged[@]}" env "HOME=$work/gitea" gitea/gitea --work-path "$work/gitea" --config "$work/gitea/app.ini")
quietly "${gitea[@]}" migrate
quietly "${gitea[@]}" admin user create --username ada --password secret-words --email ada@example.org --must-change-password=false
serve "${gitea[@]}" web
await_page "$site/api/healthz"
api() { curl -fsS -u ada:secret-words "$site/api/v1/$1" "${@:2}"; }
api user/repos --json '{"name": "charts", "auto_init": true}' >/dev/null
api repos/ada/charts/issues --json '{"title": "A shoal is missing"}' >/dev/null
api 'repos/issues/search?q=shoal' | grep -q '"full_name":"ada/charts"' || fail "the issue is not found"
