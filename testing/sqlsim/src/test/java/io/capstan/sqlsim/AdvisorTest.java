package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The verdicts of `EXPLAIN (AVAILABILITY)` against what happens in a cut, and the rows of
/// `capstan_advise`.
final class AdvisorTest extends AvailableCases {
    private static final String SHOP =
            """
            create table makers (id serial primary key, name text)
            create table rates (id int primary key) with (consistency = 'bounded(1h)')
            create table votes (id int primary key) with (replication = quorum, shards = 1)
            create table carts (id serial primary key, note text) with (AVAILABLE)
            create table items (id int primary key, cart int references carts on delete cascade, maker int references makers) with (AVAILABLE)
            create table teams (id int primary key) with (AVAILABLE)
            create table users (id int primary key, team int references teams on delete cascade, code text unique, note text) with (AVAILABLE)
            create table goods (id int primary key, pieces int check (pieces >= 0)) with (AVAILABLE, counters = 'pieces')
            create table logged (id int primary key) with (AVAILABLE)
            create function log() returns trigger language plpgsql as 'begin insert into makers default values; return null; end'
            create trigger log after insert on logged for each row execute function log()
            create function known(int) returns bool language sql as 'select exists (select from makers where id = $1)'
            create domain maker as int check (known(value))
            create view named as select items.id, name from items join makers on makers.id = maker
            create view stock as select pieces as n, id from goods
            create view drawn as select id, note from carts
            alter view drawn alter note set default nextval('makers_id_seq')
            insert into makers values (1); insert into rates values (1); insert into teams values (1); insert into carts values (-1), (-2)
            insert into users values (1, 1, 'a'); insert into goods values (1, 90), (2, null); insert into items values (1, -2, 1)
            create temp table scratch (id int)
            prepare weak as select /*+ consistency(eventual) */ * from makers
            prepare strong as select /*+ consistency(linearizable) */ * from rates
            """;

    /// The statements, the last one's verdict or conditions, and how it ends in the minority and in
    /// the majority.
    private static final String CASES =
            """
            select 1, now(), gen_random_uuid(), current_user | available | ok ok
            select * from users where code = 'a' | available | ok ok
            select * from scratch, carts | available | ok ok
            select * from named | needs a majority | 57P03 ok
            select /*+ consistency(linearizable else eventual) */ * from makers | available | ok ok
            select /*+ consistency(linearizable) */ * from carts | refused | 0A000 0A000
            select /*+ consistency(linearizable else eventual) */ * from carts | available | ok ok
            set local capstan.consistency = eventual; select * from named | available | ok ok
            execute weak | available | ok ok
            execute strong | needs a majority | 57P03 ok
            select * from rates, carts | for up to 1h of a cut | ok ok
            select * from rates for share | needs a majority | 57P03 ok
            select * from carts for update | refused | 0A000 0A000
            select * from votes | needs a quorum | 57P03 ok
            select nextval('makers_id_seq') | needs a majority | 57P03 ok
            select nextval('carts_id_seq') | while the node has reserved values | ok ok
            select pg_try_advisory_xact_lock(1) | unknown | 57P03 ok
            select 1::maker | unknown | 57P03 ok
            set transaction isolation level serializable; select * from rates | unknown | 57P03 ok
            set transaction isolation level repeatable read; delete from items | refused | 0A000 0A000
            update makers set name = 'x'; select * from carts | needs a majority | 57P03 ok
            notify all_of_them; select * from carts | needs a majority | 57P03 ok
            insert into teams values (2); insert into teams values (3) | available | ok ok
            insert into carts (note) values ('x') | while the node has reserved values | ok ok
            insert into drawn (id) values (-9) | needs a majority | 57P03 ok
            insert into teams select id + 5 from rates | for up to 1h of a cut | ok ok
            with x as (insert into teams select id + 6 from rates returning id) table x | needs a majority | 57P03 ok
            insert into items values (2, -1, 1) | if this side knows the parent | ok ok
            insert into logged values (1) | unknown | 57P03 ok
            insert into users values (2, null, 'b') | needs a majority | 57P03 ok
            update users set note = 'x' where id = 1 | available | ok ok
            update users set code = 'a', note = 'y' where id = 1 | unless it changes code | ok ok
            update users set code = 'c' where id = 1 | unless it changes code | 57P03 ok
            update goods set pieces = pieces + 1 where id = 1 | available | ok ok
            update stock set n = n - 1 | within this side's share; for up to 200 rows | ok ok
            update goods set pieces = coalesce(pieces, 0) + 1 where id = 2 | within this side's share; unless pieces is NULL | 57P03 57P03
            update goods set pieces = 5 where id = 1 | needs all replicas | 57P03 57P03
            merge into goods using rates on goods.id = rates.id when matched then delete | needs all replicas | 57P03 57P03
            delete from carts where id = -2 | for up to 10000 rows | ok ok
            delete from teams where id = 1 | needs a majority | 57P03 ok
            delete from makers where id = 1 | needs all replicas | 57P03 57P03
            set local session_replication_role = replica; delete from items | refused | 0A000 0A000
            """;

    @Test
    void verdictsMatchWhatHappensInACut() {
        SHOP.replace("AVAILABLE", "replication = multi_primary, shards = 1")
                .lines()
                .forEach(sql ->
                        run(here, sql.startsWith("insert") ? sql.split("; ") : new String[] {sql}));
        SHOP.lines()
                .dropWhile(sql -> !sql.startsWith("create temp"))
                .forEach(sql -> run(there, sql));
        run(there, "select setval('makers_id_seq', 10)", "insert into carts default values");
        List<String> statements =
                CASES.lines().map(line -> line.substring(0, line.indexOf(" | "))).toList();
        Iterator<String> verdicts =
                statements.stream()
                        .map(sql -> verdict(sql).replace("conditionally available: ", ""))
                        .toList()
                        .iterator();
        pass(3);
        cut();
        pass(5);
        List<String> unexpected = new ArrayList<>();
        for (String sql : statements)
            unexpected.add(
                    sql
                            + " | "
                            + verdicts.next()
                            + " | "
                            + outcome(here, sql)
                            + " "
                            + outcome(there, sql));
        unexpected.removeAll(CASES.lines().toList());
        assertThat(unexpected).isEmpty();
        assertThat(verdict("delete from makers")).isEqualTo("needs all replicas");
    }

    private String verdict(String statements) {
        List<String> all = List.of(("begin; " + statements).split("; "));
        all.subList(0, all.size() - 1).forEach(sql -> run(here, sql));
        String verdict = column("explain (availability) " + all.getLast()).getFirst();
        run(here, "rollback");
        return verdict;
    }

    private String outcome(SqlConnection connection, String statements) {
        try {
            for (String sql :
                    (statements.contains("; ") ? "begin; " + statements + "; commit" : statements)
                            .split("; ", -1)) {
                var _ = on(connection.process(), () -> connection.execute(sql));
            }
            return "ok";
        } catch (SqlException error) {

            run(connection, "rollback");
            return error.state().code();
        }
    }

    @Test
    void aSequenceInTheCheckOfADomainMayNeedOtherNodes() {
        run(here, "create domain small as int check (value < 9)");
        assertThat(verdict("select 1::small")).isEqualTo("available");
        run(here, "create sequence s", "alter domain small add check (value < nextval('s'))");
        assertThat(verdict("select 1::small")).isEqualTo("unknown");
    }

    @Test
    void advisedCommandsLeadToTheConversion() {
        run(
                here,
                "create table \"T's\" (id int primary key, a int unique deferrable, n int)",
                "create table child (id int references \"T's\")");
        String commands =
                "select split_part(remedy, '; run: ', 2) from capstan_advise('\"T''s\"', $$replication = multi_primary, shards = 1, counters = 'n'$$) where remedy like '%; run: %' and kind <> 'recommendation'";
        assertThat(column(commands.replace("split_part(remedy, '; run: ', 2)", "remedy")))
                .allMatch(remedy -> remedy.contains("loses that constraint"));
        assertThat(column(commands)).hasSize(2).allSatisfy(sql -> run(here, sql));
        assertThat(column(commands)).hasSize(1).allSatisfy(sql -> run(here, sql));
        assertThat(verdict("update \"T's\" set n = n + 1")).isEqualTo("available");
    }

    @Test
    void recordedStatementsAreJudgedAsTheTableWouldBe() {
        run(
                here,
                "create table p (id int primary key)",
                "create table t (id int primary key, p int references p, code text unique, n int, m int)",
                "select * from t for update",
                "insert into t (id) values (1)",
                "update t set n = n + 1 where id = 1",
                "update t set m = m + 1 where id = 1",
                "delete from p",
                "select * from p");
        assertThat(
                        column(
                                "select object || ': ' || split_part(finding, ':', 1) from capstan_advise('t', $$replication = multi_primary, counters = 'n'$$) where kind = 'statement'"))
                .contains(
                        "select * from t for update: refused",
                        "insert into t (id) values ($1): needs a majority",
                        "update t set m = m + $1 where id = $2: can lose an update",
                        "delete from p: needs all replicas")
                .noneMatch(row -> row.contains("set n") || row.startsWith("select * from p"));
        run(here, "select * from t for update");
    }

    @Test
    void aWeakerLevelComesWithItsWarning() {
        run(here, "create table t (id int primary key)");
        String warning = "revoked permissions or disabled users, then arrive late by up to 1h";
        assertThat(rows(here, "select * from capstan_advise('t', $$consistency = 'bounded(1h)'$$)"))
                .contains(warning);
        String remedy = column("explain (availability) table t").getLast();
        assertThat(remedy).contains(warning);
        run(here, remedy.replaceFirst(".*; run: ", ""));
        assertThat(verdict("table t")).isEqualTo("conditionally available: for up to 1h of a cut");
    }

    @Test
    void onlyTheOwnerGetsAdviceAndWithoutTheStatementsOfOthers() {
        String advice = "select * from capstan_advise('t', 'replication = multi_primary')";
        run(
                here,
                "create role ada",
                "create table t (id int primary key)",
                "select id as secret from t for update",
                "set role ada");
        assertFails("42501", advice);
        assertFails("42501", "explain (availability) table t");
        run(here, "reset role", "alter table t owner to ada");
        assertThat(rows(here, advice)).contains("secret");
        run(here, "set role ada");
        assertThat(rows(here, advice)).doesNotContain("secret");
    }

    @Test
    void badRequestsAreRefused() {
        run(here, "create table t (id int primary key)");
        assertFails("22023", "explain (availability, analyze) delete from t");
        assertFails("0A000", "explain (availability) create table u as select 1");
        assertFails("22023", "select capstan_advise('t', 'replication = nothing')");
        assertFails("22023", "select capstan_advise('t', 'counters = id')");
        assertFails("22023", "select capstan_advise('t', 'replicas = 3); select (1')");
        assertFails("42809", "select capstan_advise('pg_class', 'replicas = 3')");
    }
}
