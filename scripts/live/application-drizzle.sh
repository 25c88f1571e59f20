#!/usr/bin/env bash
# drizzle-kit pushes a new, a changed and an unchanged schema, and Drizzle ORM uses it.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_npm pg@8.23.1 drizzle-orm@0.45.4 drizzle-kit@0.31.11
begin_database
ln -s "$NODE_PATH" node_modules
cp "$sources"/drizzle-{schema,cargo}.js .
push() { quietly node_modules/.bin/drizzle-kit push --dialect postgresql --schema drizzle-schema.js --url "$url"; }
push
sed -i 's/"crate", "barrel"/"crate", "sack", "barrel"/' drizzle-schema.js
push
push
grep -q 'No changes detected' output || fail "drizzle-kit finds changes: $(cat output)"
node drizzle-cargo.js "$url"
