#!/usr/bin/env bash
# HBase's job: sparse rows in the order of their keys, with scans and conditional writes.
. "$(dirname "$0")/common.bash"

sql n1 "DROP TABLE IF EXISTS cells;
        CREATE TABLE cells (row_key text, qualifier text, value text, PRIMARY KEY (row_key, qualifier)) WITH (partitioning = 'range');
        INSERT INTO cells VALUES ('buoy1', 'wind', '12'), ('buoy2', 'wind', '20'), ('pier1', 'tide', 'low')"
check_and_put="UPDATE cells SET value = '15' WHERE (row_key, qualifier, value) = ('buoy1', 'wind', '12') RETURNING value"
cut_off n3
sql n1 "$check_and_put"   #> 15
sql n3 "$check_and_put"   #> ERROR:  57P03
heal
sql n3 "SELECT array_agg(value ORDER BY row_key) FROM cells WHERE row_key >= 'buoy' AND row_key < 'c'"   #> {15,20}
