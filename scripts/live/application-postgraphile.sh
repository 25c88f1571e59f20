#!/usr/bin/env bash
# PostGraphile builds a GraphQL schema from the catalog, and serves queries and mutations.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_npm postgraphile@5.3.0
begin_database
run_sql -f "$sources/marina.sql"
port=$(free_port)
serve node "$installed/node_modules/postgraphile/dist/cli-run.js" --preset postgraphile/presets/amber --connection "$url" --host 127.0.0.1 --port "$port"
await_page "http://127.0.0.1:$port/"
answers() { # QUERY DATA
    local answer
    answer=$(curl -s -m 120 -H 'Content-Type: application/graphql' -d "$1" "http://127.0.0.1:$port/graphql") || fail "$(tail "$work/server.log")"
    [ "$answer" = "{\"data\":$2}" ] || fail "$1: $answer $(tail -n 20 "$work/server.log")"
}
answers '{ pierByName(name: "North") { place boatsByPierId(first: 5) { totalCount nodes { label gear size { beam } } } } }' \
    '{"pierByName":{"place":"brest.outer.north","boatsByPierId":{"totalCount":1,"nodes":[{"label":"Tern (ketch)","gear":{"radar":"yes"},"size":{"beam":"3.20"}}]}}}'
answers 'mutation { createBoat(input: {boat: {pierId: 1, name: "Skua", crew: ["Ada"], gear: {oars: "2"}}}) { boat { rowId pierByPierId { name } } } }' \
    '{"createBoat":{"boat":{"rowId":2,"pierByPierId":{"name":"North"}}}}'
answers 'mutation { updateBoatByRowId(input: {rowId: 2, boatPatch: {rig: ketch}}) { boat { rig } } }' '{"updateBoatByRowId":{"boat":{"rig":"ketch"}}}'
answers '{ boatsWith(item: "oars") { nodes { name } } fee(nights: 2) { tax } allKetches(first: 1, orderBy: NAME_ASC) { pageInfo { hasNextPage } } }' \
    '{"boatsWith":{"nodes":[{"name":"Skua"}]},"fee":{"tax":"8"},"allKetches":{"pageInfo":{"hasNextPage":true}}}'
answers 'mutation { deleteBoatByRowId(input: {rowId: 1}) { boat { papers } } }' '{"deleteBoatByRowId":{"boat":{"papers":"<flag>FR</flag>"}}}'
expect 'select name, crew, gear from boats' 'Skua|{Ada}|"oars"=>"2"'
