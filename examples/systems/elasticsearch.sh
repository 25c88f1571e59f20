#!/usr/bin/env bash
# Elasticsearch's job: a ranked search for words. The index changes with the commit, and every side can search.
. "$(dirname "$0")/common.bash"

sql n1 "DROP TABLE IF EXISTS articles;
        CREATE TABLE articles (title text PRIMARY KEY, words tsvector GENERATED ALWAYS AS (to_tsvector('english', title)) STORED);
        CREATE INDEX ON articles USING gin (words);
        INSERT INTO articles VALUES ('Sailing at night'), ('Knots')"
best="title FROM articles, websearch_to_tsquery('english', 'sails') q WHERE words @@ q ORDER BY ts_rank(words, q) DESC LIMIT 1"
cut_off n3
sql n1 "INSERT INTO articles VALUES ('Sails for sailing')"
sql n2 "SELECT $best"                               #> Sails for sailing
sql n3 "SELECT /*+ consistency(eventual) */ $best"  #> Sailing at night
heal
sql n3 "SELECT $best"                               #> Sails for sailing
