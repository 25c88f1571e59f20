# Sourced by the scripts that run an application on both sides of a cut, after application.sh. n3 is the minority.
#   begin_sides STAMPS    lets the database continue, with these stamps
#   cut_off               cuts n3 off, and waits until it commits tentatively
#   heal_and_judge SQL    heals, and fails if over a tenth of n3's transactions is held. Those whose `detail` meets the
#                         condition SQL took a number or name that the majority took too; they and those behind them do not count.

at_side() { url=$(sql_url "$1") run_sql -c "$2"; } # NODE SQL
answers() { [ "$(at_side "$1" "$2")" = "$3" ]; }   # NODE SQL ROWS

begin_sides() {
    quietly run_sql -c "alter database capstan set capstan.on_partition = 'continue'" -c "alter database capstan set capstan.stamps = '$1'"
}

cut_off() {
    sleep 2 # The side's snapshot can lack the last commits.
    quietly on 1 fault cut n3 --for 30m
    within 60 "n3 commits tentatively" answers 3 'select capstan_is_tentative()' t
}

heal_and_judge() {
    local all held contended
    all=$(at_side 3 "select waiting from capstan_sides where side = 'n3'")
    quietly on 1 fault heal
    within 600 "n3 has replayed its $all transactions" answers 1 "select state from capstan_sides where side = 'n3'" idle
    run_sql -c "select id, behind, cause, detail from capstan_tentative" >"$work/held"
    held=$(wc -l <"$work/held")
    contended=$(run_sql -c "
        with recursive taken as (
            select id from capstan_tentative where $1
            union select later.id from capstan_tentative later join taken on taken.id = any (later.behind))
        select count(*) from taken")
    said "held: $contended of $all took the same number or name, or are behind one that did; $((held - contended)) for other reasons"
    said "by cause: $(run_sql -c "
        select count(*) || ' ' || cause || case when behind <> '{}' then ' behind another' else '' end
        from capstan_tentative group by cause, behind <> '{}' order by count(*) desc" | paste -s -d, -)"
    [ $((10 * (held - contended))) -le "$all" ] || fail "over a tenth is held: $(cut -c1-300 "$work/held")"
}
