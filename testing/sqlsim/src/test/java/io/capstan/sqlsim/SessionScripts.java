package io.capstan.sqlsim;

import io.capstan.core.random.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The statements that two or three sessions run on a few rows, drawn from a seed.
record SessionScripts(String isolation, boolean changesSchema, List<List<String>> sessions) {
    static final List<String> SCHEMA =
            List.of(
                    "drop table if exists child, t, log, extra",
                    "create table t (id int primary key, u int unique, n int)",
                    "create table child (id int primary key, parent int references t on delete cascade)",
                    "create table log (n int)",
                    "create or replace function claim() returns int language plpgsql as $$ declare j int; begin select id into j from t order by id for update skip locked; return j; end $$",
                    "create or replace function adopt(p int, c int) returns int language plpgsql as $$ begin perform from t where id = p for update; if exists (select from child where parent = p) then return 0; end if; insert into child values (c, p); return 1; end $$");

    static final List<String> ROWS =
            List.of(
                    "delete from child",
                    "delete from t",
                    "delete from log",
                    "insert into t values (1, 1, 0), (2, 2, 0), (3, 3, 1)",
                    "insert into child values (1, 1)");

    static final List<String> AUDIT =
            List.of(
                    "select * from t order by id",
                    "select * from child order by id",
                    "select * from log order by n");

    // # stands for a key, @ for a number that is unique, and {a|b} for one of the choices.
    private static final List<String> WRITES =
            List.of(
                    "update t set n = n + @ where id = # returning *",
                    "update t set n = n + 1 where {id|u} = # and n = 0",
                    "update t set n = n + 1 where n {=|>} 0",
                    "delete from t where id = #{| and n = 1}",
                    "insert into t values ({#|4}, @, 0){| on conflict do nothing| on conflict (id) do update set n = t.n + 1}",
                    "insert into log values (@) returning *");

    private static final List<String> ROW_LOCKS =
            List.of(
                    "select id, n from t where id = # for {update|no key update|share|key share}{|| nowait| skip locked}",
                    "select id from t where n = 0 order by id limit 1 for update{| skip locked}",
                    "select claim()");

    private static final List<String> READS =
            List.of(
                    "select id, n from t order by id",
                    "select n from t where id = #",
                    "insert into log select sum(n) from t returning n");

    private static final List<String> KEYS =
            List.of(
                    "insert into child values (@, #)", "insert into child values (@, #)",
                    "update child set parent = # where id = 1",
                            "delete from child where parent = #",
                    "select count(*) from child where parent = #",
                            "select id from t where id = # for update",
                    "select adopt(#, @)", "update t set {id|u} = {4|@} where id = #");

    private static final List<String> OTHER_LOCKS =
            List.of(
                    "select 1 from pg_advisory_xact_lock{|_shared}({1|2})",
                    "select pg_try_advisory_xact_lock({1|2})::int",
                    "lock {t|log} in {row exclusive|share|share row exclusive|exclusive} mode{|| nowait}");

    /// They come without plain reads, which take no table lock here.
    private static final List<String> SCHEMA_CHANGES =
            List.of(
                    "alter table {t|log} add c@ int default 7",
                    "alter table t add constraint k@ check (n < 2)",
                    "create index i@ on {t|log} (n)",
                    "truncate log",
                    "create table if not exists extra (n int)");

    private static final List<List<List<String>>> MIXES =
            List.of(
                    List.of(WRITES, ROW_LOCKS, READS),
                    List.of(WRITES, KEYS, KEYS),
                    List.of(WRITES, WRITES, ROW_LOCKS, READS, KEYS),
                    List.of(WRITES, ROW_LOCKS, READS, OTHER_LOCKS, OTHER_LOCKS),
                    List.of(WRITES, WRITES, ROW_LOCKS, SCHEMA_CHANGES));

    private static final Pattern CHOICE = Pattern.compile("\\{(.*?)}");

    static SessionScripts draw(Randomness random) {
        String isolation =
                random.chance(0.7)
                        ? "read committed"
                        : random.pick(List.of("repeatable read", "serializable"));
        List<List<String>> mix = random.pick(MIXES);
        List<List<String>> sessions = new ArrayList<>();
        for (int left = 2 + random.below(2); left > 0; left--)
            sessions.add(script(mix, 10 * left, random));
        return new SessionScripts(isolation, mix.contains(SCHEMA_CHANGES), sessions);
    }

    private static List<String> script(List<List<String>> mix, int firstNumber, Randomness random) {
        List<String> script = new ArrayList<>();
        for (int left = 2 + random.below(3); left > 0; left--)
            script.add(
                    CHOICE.matcher(random.pick(random.pick(mix)))
                            .replaceAll(choice ->
                                    random.pick(List.of(choice.group(1).split("\\|", -1))))
                            .replace("#", random.pick(List.of("1", "1", "2", "2", "3", "4")))
                            .replace("@", Integer.toString(firstNumber + left)));
        if (random.chance(0.15)) return script;
        if (random.chance(0.15) && !mix.contains(OTHER_LOCKS) && !mix.contains(SCHEMA_CHANGES)) {
            script.add(2, "rollback to s");
            script.add(1, "savepoint s");
        }
        script.addFirst("begin");
        script.add(random.chance(0.85) ? "commit" : "rollback");
        return script;
    }
}
