#!/usr/bin/env bash
# Spanner's job: a serializable transfer between shards. The minority refuses writes, and offers stale reads.
. "$(dirname "$0")/common.bash"

sql n1 "DROP TABLE IF EXISTS ledger;
        CREATE TABLE ledger (owner text PRIMARY KEY, cents int CHECK (cents >= 0)) WITH (shards = 4);
        INSERT INTO ledger VALUES ('ada', 100), ('bob', 0)"
cut_off n3
sql n1 "BEGIN ISOLATION LEVEL SERIALIZABLE;
        UPDATE ledger SET cents = cents - 30 WHERE owner = 'ada';
        UPDATE ledger SET cents = cents + 30 WHERE owner = 'bob';
        COMMIT"
sql n3 "UPDATE ledger SET cents = 0"                                                  #> ERROR:  57P03
sql n3 "SELECT /*+ consistency(bounded(1h)) */ cents FROM ledger WHERE owner = 'ada'" #> 100
heal
sql n3 "SELECT cents FROM ledger WHERE owner = 'ada'"                                 #> 70
