#!/usr/bin/env bash
# Values of 20 MB arrive whole through a feed, capstan_changes, a sink, an incremental backup, and the restores of a database and
# of one table. MEGABYTES sets another size.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

native[9]=$(free_port)
hook=http://127.0.0.1:${native[9]} mirror=(python3 "$root/scripts/live/clients/mirror.py")
serve "${mirror[@]}" "${native[9]}" "$work/delivered"
founders=1 begin_cluster --job-hosts "$hook"
url=$(sql_url 1)

rows_of() { run_sql -c "select id, edition, md5(body), md5(scan) from $1 order by id"; }
require_rows() { # WHERE ROWS
    [ "$2" = "$expected" ] || fail "$1 has '$2' instead of '$expected'"
    said "$1 has all values"
}
feed() { on 1 feed papers --database capstan --scan --cursor-file "$work/cursor" --until now >>"$work/feed"; }
has_delivered() { on 1 sink list && [ "$(cat "$work/delivered")" = "$expected" ]; }

changes() {
    local cursor=scan more=t
    while [ "$more" = t ]; do
        run_sql -c "select cursor, more, change from capstan_changes('papers', '$cursor')" >"$work/page" || return
        IFS='|' read -r cursor more < <(cut -d'|' -f1,2 "$work/page" | tail -n 1)
        cut -d'|' -f3- "$work/page" | sed '/^$/d'
    done
}

quietly run_sql <<SQL
create table papers (id int primary key, edition int, body text, scan bytea) partition by list (id);
create table first partition of papers for values in (1);
create table others partition of papers default with (partitioning = 'directory');
insert into papers values (1, 1, repeat('a "page" ' || 1, ${MEGABYTES:-20} * 100000), '');
insert into papers select n, 1, repeat('é' || n, 400000), decode(repeat('00ff0' || n, 400000), 'hex') from generate_series(2, 4) n;
select lo_from_bytea(7, scan) from papers where id = 2;
SQL
feed
quietly on 1 sink create mirror --to "$hook/" --database capstan --table papers
quietly on 1 backup create "$work/backups"
quietly run_sql <<'SQL'
update papers set edition = 2 where id = 1;
update papers set body = upper(body) where id = 2;
update papers set id = 5 where id = 3;
delete from papers where id = 4;
SQL
expected=$(rows_of papers)

within 120 "the sink has delivered all values" has_delivered
quietly on 1 sink drop mirror
feed
require_rows "the feed" "$("${mirror[@]}" <"$work/feed")"
require_rows capstan_changes "$(changes | "${mirror[@]}")"

quietly on 1 backup create "$work/backups" --since latest
quietly run_sql -c "update papers set body = ''" -c 'select lo_unlink(7)'
quietly on 1 backup restore-table "$work/backups" --table papers --as earlier --url "$url"
require_rows "the restored table" "$(rows_of earlier)"
quietly on 1 backup restore "$work/backups" --table sql.capstan --replace
require_rows "the restored database" "$(rows_of papers)"
expect 'select lo_get(7) = scan from papers where id = 2' t
expect 'check database' ''
! grep -i 'OutOfMemoryError\|internal error' "$work/n1.log" || fail "the node's log has an error"
