#!/usr/bin/env bash
# Riak's job: a cart that takes writes on every side, and merges them.
. "$(dirname "$0")/common.bash"

capstan n1 table create "carts$$" --replication quorum --read-quorum 1 --write-quorum 1 --conflict crdt >/dev/null 2>&1
cut_off n3
capstan n1 crdt add ada rope --table "carts$$" >/dev/null
capstan n3 crdt add ada sail --table "carts$$" >/dev/null
capstan n3 crdt get ada --table "carts$$"    #> ["sail"]
heal
sleep 10                                     # the replicas exchange what they have missed
capstan n3 crdt get ada --table "carts$$"    #> ["rope","sail"]
