#!/usr/bin/env bash
# JupyterHub creates its schema, and keeps the users, groups and tokens of its API.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_conda python=3.12 jupyterhub=5.4 psycopg psycopg2
PATH=$installed/bin:$PATH
begin_database
for name in public hub proxy; do native[${#native[@]} + 10]=$(free_port) && declare "$name=${native[-1]}"; done
cat >jupyterhub_config.py <<END
c.JupyterHub.db_url = "$url"
c.JupyterHub.bind_url = "http://127.0.0.1:$public"
c.JupyterHub.hub_bind_url = "http://127.0.0.1:$hub"
c.JupyterHub.authenticator_class = "null"
c.ConfigurableHTTPProxy.api_url = "http://127.0.0.1:$proxy"
c.JupyterHub.services = [{"name": "test", "api_token": "secret-words", "admin": True}]
END
serve "$installed/bin/jupyterhub"
await_page "http://127.0.0.1:$public/hub/health"
background+=" $(cat jupyterhub-proxy.pid)"
api() { curl -fsS -H "Authorization: token ${token:-secret-words}" "http://127.0.0.1:$public/hub/api/$1" "${@:2}"; }
api users/ada -X POST >/dev/null
api groups/deck --json '{"users": ["ada"]}' >/dev/null
token=$(api users/ada/tokens -X POST | sed 's/.*"token": "\([^"]*\).*/\1/')
api user | grep -q '"groups": \["deck"\]' || fail "the token's user is not in the group"
