#!/usr/bin/env bash
# PostgreSQL's postgres_fdw imports a schema, and reads and changes its tables.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

. "$root/scripts/bench/sql/postgres.sh"
begin_database
start_postgres
run_sql -c "create table ships (id int primary key, name text, crew int); insert into ships values (1, 'Tern', 4), (2, 'Skua', 6)"
url=$postgres_url run_sql <<END
create extension postgres_fdw;
create server capstan foreign data wrapper postgres_fdw
    options (host '$sql_host', port '$sql_port', dbname '$database', use_remote_estimate 'true');
create user mapping for capstan server capstan options (user 'capstan');
import foreign schema public from server capstan into public;
create table recruits as select 2 as ship, 3 as sailors;
insert into ships values (3, 'Auk', 1);
update ships set crew = crew + sailors from recruits where ship = id;
delete from ships where id = 1 and random() < 2;
analyze ships;
END
url=$postgres_url expect 'select sum(crew) from ships' 10
expect "select string_agg(name || crew, ' ' order by id) from ships" 'Skua9 Auk1'
