#!/usr/bin/env bash
# CouchDB's job: two sites edit one document while they are apart. One revision wins, and the other is kept.
. "$(dirname "$0")/common.bash"

sql n1 "DROP TABLE IF EXISTS documents;
        CREATE TABLE documents (id text PRIMARY KEY, doc jsonb) WITH (replication = 'multi_primary');
        INSERT INTO documents VALUES ('menu', '{}')"
cut_off n3
sql n1 "UPDATE documents SET doc = '{\"dish\": \"cod\"}' WHERE id = 'menu'"
sql n3 "UPDATE documents SET doc = '{\"dish\": \"eel\"}' WHERE id = 'menu'"
heal
sql n1 "SELECT doc FROM documents"                          #> {"dish": "eel"}
sql n1 "SELECT lost FROM capstan_conflicts('documents')"    #> '{"dish": "cod"}'
