#!/usr/bin/env bash
# MongoDB's job: documents with an index over all fields. A level takes the place of a read preference.
. "$(dirname "$0")/common.bash"

sql n1 "DROP TABLE IF EXISTS boats;
        CREATE TABLE boats (id serial PRIMARY KEY, doc jsonb);
        CREATE INDEX ON boats USING gin (doc);
        INSERT INTO boats (doc) VALUES ('{\"name\": \"Gull\", \"tags\": [\"sail\"], \"berth\": 4}')"
find="doc->'berth' FROM boats WHERE doc @> '{\"tags\": [\"sail\"]}'"
cut_off n3
sql n1 "UPDATE boats SET doc = jsonb_set(doc, '{berth}', '7') WHERE doc->>'name' = 'Gull'"
sql n2 "SELECT $find"                               #> 7
sql n3 "SELECT $find"                               #> ERROR:  57P03
sql n3 "SELECT /*+ consistency(eventual) */ $find"  #> 4
heal
sql n3 "SELECT $find"                               #> 7
