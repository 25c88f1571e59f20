#!/usr/bin/env bash
# Keycloak creates its schema, a realm and a user, who logs in and refreshes a token.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_maven org.keycloak:keycloak-quarkus-dist:26.7.3:tar.gz
begin_database
tar -xf "$installed"/*.tar.gz --strip-components=1
port=$(free_port) && site=http://127.0.0.1:$port
DBUS_SYSTEM_BUS_ADDRESS=unix:path=$work/no-bus KC_BOOTSTRAP_ADMIN_USERNAME=admin KC_BOOTSTRAP_ADMIN_PASSWORD=admin \
    serve bin/kc.sh start-dev --db=postgres --db-url="$jdbc_url" --db-username=capstan --cache=local \
    --http-host=127.0.0.1 --http-port="$port"
await_page "$site/realms/master"
token() { # REALM KIND CURL-OPTION...
    curl -fsS "$site/realms/$1/protocol/openid-connect/token" -d client_id=admin-cli "${@:3}" |
        sed -n "s/.*\"$2_token\":\"\([^\"]*\).*/\1/p" | grep .
}
admin=$(token master access -d 'grant_type=password&username=admin&password=admin')
curl -fsS "$site/admin/realms" -H "Authorization: Bearer $admin" --json '{"realm": "port", "enabled": true, "users": [{
    "username": "ada", "enabled": true, "email": "ada@example.org", "firstName": "Ada", "lastName": "Tern",
    "credentials": [{"type": "password", "value": "secret"}]}]}'
refresh=$(token port refresh -d 'grant_type=password&username=ada&password=secret')
token port access -d "grant_type=refresh_token&refresh_token=$refresh" >/dev/null
