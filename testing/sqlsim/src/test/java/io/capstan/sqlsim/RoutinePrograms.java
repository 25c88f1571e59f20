package io.capstan.sqlsim;

import io.capstan.core.random.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Generates programs for one session in which routines, triggers and constraints meet.
///
/// No result may depend on the order in which a table is scanned. So only statements over VALUES or
/// a series call routines that can tell, and UPDATE's and DELETE's triggers commute.
final class RoutinePrograms {
    private static final int LENGTH = 40;
    private static final int BLOCK_LENGTH = 4;
    private static final Pattern RULE = Pattern.compile("<(\\w+)>|#");

    private static final String SCHEMA =
            """
            drop schema if exists s cascade
            create schema s
            set search_path = s
            set app.busy = no
            set app.calls = 0
            select count(setseed(0.#))
            create table t (k int primary key, v int, w int)
            create index on t (v)
            create table child (k int references t <action>, v int)
            create table log (k int, v int, w int)
            create table counter (k int primary key, n int)
            insert into counter values (1, 0)
            create function fresh() returns int language sql as 'select (<read>) % 50'
            create function steady() returns int stable language sql as 'select (<read>) % 50'
            create function bump() returns int language plpgsql as $$ begin update counter set n = n + 1; return <reader>; end $$
            create function attempt(x int) returns int language plpgsql as $$ begin insert into log values (x); <point> return 6 / (<reader> % 3); exception when division_by_zero then return <reader>; end $$
            create function counted() returns int language plpgsql as $$ begin perform set_config('app.calls', (current_setting('app.calls')::int % 40 + 1)::text, <local>); <point> return current_setting('app.calls'); end $$
            create function guarded() returns int language plpgsql as $$ begin if current_setting('app.busy') = 'yes' then return 0; end if; set local app.busy = yes; update counter set n = n + 1; <point> set local app.busy = no; return 1; end $$
            create function drawn() returns int language plpgsql as $$ declare x int := floor(random() * 20); begin <point> return x; end $$
            create function on_insert() returns trigger language plpgsql as $$ begin <step>; <point> <step>; <point> return new; end $$
            create function on_change() returns trigger language plpgsql as $$ begin insert into log values (old.*); <point> return coalesce(new, old); end $$
            alter table t alter w set default <value>
            alter table t add check (<check>)
            create trigger a <timing> insert on t for each row execute function on_insert()
            create trigger b <timing> update or delete on t for each row execute function on_change()
            """;

    private static final String STATEMENTS =
            """
            insert into t values (#, <value>), (# + 20, <value>) returning *, <value>
            insert into t values (# + 40, <value>, <value>) returning *
            insert into t select g * 20 + #, <value> from generate_series(0, 3) g where <value> <> # returning *
            insert into t values (#, <value>), (# + 20, <value>) on conflict do nothing returning *
            insert into t values (#, <value>), (# + 20, <value>) on conflict (k) do update set v = <value> returning *
            merge into t using (values (#)) s (k) on s.k = t.k when matched then update set v = <value> when not matched then insert values (s.k, <value>)
            insert into log select g, <value>, (<read>) from generate_series(1, 3) g returning *
            insert into child select k, steady() from t where k % 5 = # % 5
            update t set v = <value> where k = # returning *, <value>
            update t set v = steady() where v < #
            update t set k = k + 100 where k = #
            delete from t where k % 3 = # % 3
            insert into t values (#, #, #) on conflict (k) do update set v = t.v + 1 returning *
            insert into t values (# + 20, #, #), (# + 40, #, #) returning *
            insert into child values (#, #)
            with l as (insert into log values (#, <value>, (<read>))) insert into t values (# + 40, <value>) returning *
            with u as (update t set v = <value> where k = #) select <value>, (<read>)
            update t set v = v + 1 where k in (#, # + 20, # + 40)
            delete from t where k = # returning *
            select * from t where k in (#, # + 20, # + 40) order by k
            select <value>, <value>, (<read>) from generate_series(1, 2)
            select sum(bump()), sum(steady()) from t where k < #
            do $$ begin for i in 1..2 loop insert into log values (i, <value>); end loop; end $$
            do $$ begin insert into t values (#, <value>), (#, <value>); exception when integrity_constraint_violation then perform bump(); end $$
            """;

    private static final Map<String, List<String>> RULES =
            Map.of(
                    "statement",
                    STATEMENTS.lines().toList(),
                    "action",
                    List.of(
                            "on delete cascade on update cascade",
                            "on delete set null",
                            "on delete cascade deferrable initially deferred"),
                    "timing",
                    List.of("before", "after"),
                    "check",
                    List.of("v <> #", "k < 60 or v <> steady() + #", "w <> #"),
                    "read",
                    List.of(
                            "select count(*) from t",
                            "select coalesce(max(v), 0) + 1 from t",
                            "select count(*) from t where v > #",
                            "select count(*) from log",
                            "select n from counter where k = 1"),
                    "reader",
                    List.of("fresh()", "steady()", "(<read>)"),
                    "value",
                    List.of(
                            "#",
                            "fresh()",
                            "steady()",
                            "bump()",
                            "attempt(#)",
                            "counted()",
                            "guarded()",
                            "drawn()"),
                    "local",
                    List.of("true", "false"),
                    "step",
                    List.of(
                            "null",
                            "new.v := <value>",
                            "new.v := new.v + 1",
                            "new.w := <reader>",
                            "insert into log values (new.*)",
                            "if <reader> % 7 = 3 then return null; end if",
                            "if <reader> = # then raise 'refused'; end if"));

    private final Randomness random;
    private final boolean raisesNotices;

    /// With `raisesNotices`, routines tell the client at each `<point>` that they pass.
    RoutinePrograms(Randomness random, boolean raisesNotices) {
        this.raisesNotices = raisesNotices;
        this.random = random;
    }

    List<String> schema() {
        return SCHEMA.lines().map(this::expand).toList();
    }

    /// Some run in a block. Queries for all rows follow.
    List<String> statements() {
        List<String> program = new ArrayList<>();
        for (int i = 0; i < LENGTH; i++) program.add(expand("<statement>"));
        int block = random.below(LENGTH - BLOCK_LENGTH);
        program.add(block + BLOCK_LENGTH, "commit");
        program.add(block, "begin");
        program.addAll(
                List.of(
                        "table t order by k",
                        "table child order by k, v",
                        "table log order by k, v, w",
                        "table counter",
                        "show app.calls"));
        return program;
    }

    private String expand(String text) {
        return RULE.matcher(text.replace("<point>", raisesNotices ? "raise notice 'here';" : ""))
                .replaceAll(found -> {
                    List<String> choices =
                            found.group(1) == null ? null : RULES.get(found.group(1));
                    return choices == null
                            ? "" + random.below(20)
                            : Matcher.quoteReplacement(
                                    expand(choices.get(random.below(choices.size()))));
                });
    }
}
