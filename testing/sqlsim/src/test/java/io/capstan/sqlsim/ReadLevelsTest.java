package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.SessionTokenText;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.parser.Parser;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlstore.SqlTableNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Consistency levels in SQL. `prices` is eventual, and `orders` has no policy.
class ReadLevelsTest extends RegionCases {
    private static final String LEVEL = "select level from capstan_last_read()";

    private SqlConnection app;

    @BeforeEach
    void createTables() {
        run(
                central,
                "create table prices (id int primary key, n int) with (consistency = 'eventual')",
                "create table orders (id int primary key, n int)",
                "insert into prices values (1, 1)",
                "insert into orders values (1, 1)");
        app = connect(3);
        pass(3);
    }

    private void changeBehindItsBack() {
        cutOff(3);
        pass(6);
        run(central, "update prices set n = 2", "update orders set n = 2");
    }

    private void assertReadsOldRow(String level, String... statements) {
        assertThat(run(app, statements)).containsExactly(1L);
        assertThat(text(app, LEVEL)).isEqualTo(level);
    }

    @Test
    void theNarrowestChoiceOfALevelApplies() {
        run(central, "alter role capstan set capstan.consistency = 'bounded(1h)'");
        pass(1);
        changeBehindItsBack();
        assertReadsOldRow("eventual", "select n from prices");
        assertThat(failure(app, "select /*+ consistency(linearizable) */ n from prices"))
                .startsWith("57P03");
        assertReadsOldRow(
                "eventual",
                "prepare p as select /*+ consistency(eventual) */ n from orders",
                "execute p");
        assertThat(failure(app, "select n, '/*+ consistency(eventual) */' from orders"))
                .startsWith("57P03");
        app = connectBeside(app);
        assertReadsOldRow("bounded(1h)", "select n from orders");
        assertThat(text(app, "select staleness between '6s' and '1h' from capstan_last_read()"))
                .isEqualTo("true");
        assertReadsOldRow(
                "monotonic_reads",
                "set capstan.consistency = monotonic_reads",
                "select n from prices");
        assertReadsOldRow(
                "eventual",
                "begin",
                "set local capstan.consistency = 'linearizable else bounded(2s) else eventual'",
                "select n from orders");
        assertReadsOldRow(
                "read_your_writes", "/*+ consistency(read_your_writes) */ select n from orders");
        run(app, "commit");
        assertThat(failure(app, "select /*+ consistency(fast) */ 1")).startsWith("22023");
    }

    @Test
    @Tag("slow")
    void aWeakLevelNeverAppliesToWritesLocksOrSerializable() {
        run(
                app,
                "set capstan.consistency = eventual",
                "create function bump() returns int language sql as 'update prices set n = 5 where n = 2 returning n'");
        run(central, "update orders set n = 7");
        assertThat(run(app, "begin isolation level serializable read only", "select n from orders"))
                .containsExactly(7L);
        assertThat(run(app, "commit", "begin", "update prices set n = 3", "select n from prices"))
                .containsExactly(3L);
        run(app, "rollback");
        changeBehindItsBack();
        assertReadsOldRow(
                "eventual", "begin isolation level repeatable read", "select n from prices");
        for (String sql :
                List.of(
                        "delete from prices",
                        "delete from prices where n = 2",
                        "select n from prices for update",
                        "select bump() from prices")) {
            assertThat(failure(app, sql)).as(sql).startsWith("57P03");
            run(app, "rollback");
        }
        assertThat(failure(app, "begin isolation level serializable", "table prices"))
                .startsWith("57P03");
    }

    @Test
    @Tag("slow")
    void aRoutineThatWritesAnAvailableTableReadsAtTheChosenLevel() {
        run(
                central,
                "create table carts (id int primary key) with (replication = 'multi_primary', shards = 1)",
                "create table checked (id int primary key) with (replication = 'multi_primary', shards = 1)",
                "create function guard() returns trigger language plpgsql as 'begin perform from orders; return new; end'",
                "create trigger guard before insert on checked for each row execute function guard()",
                "create function runs(s text) returns int language plpgsql as 'begin execute s; return 1; end'");
        pass(1);
        changeBehindItsBack();
        run(
                app,
                "set capstan.consistency = eventual",
                "select runs('insert into carts values (7)') from prices");
        for (String write :
                List.of("insert into carts select n from orders", "insert into checked values (1)"))
            run(app, "select runs('" + write + "') from prices");
        assertThat(run(app, "select id from carts order by id")).containsExactly(1L, 7L);
        assertThat(failure(app, "select runs('delete from orders') from prices"))
                .startsWith("57P03");
    }

    @Test
    void aBlockGoesOnAtTheLeadersAfterAFallback() {
        assertReadsOldRow(
                "linearizable",
                "set capstan.consistency = 'linearizable else eventual'",
                "select n from orders");
        changeBehindItsBack();
        assertReadsOldRow("eventual", "begin", "savepoint s", "select n from orders");
        world.heal();
        pass(6);
        assertThat(
                        run(
                                app,
                                "update orders set n = 9",
                                "rollback to s",
                                "update orders set n = n + 1",
                                "commit",
                                "select n from orders"))
                .containsExactly(3L);
    }

    @Test
    void underReadCommittedTheLevelCanChangeBetweenStatements() {
        assertReadsOldRow(
                "eventual",
                "begin",
                "select set_config('capstan.consistency', 'eventual', false)",
                "select n from orders");
        assertReadsOldRow("linearizable", "reset all", "select n from orders");
        assertThat(
                        failure(
                                app,
                                "create function f() returns int language sql set capstan.consistency = eventual as 'select 1'"))
                .startsWith("25001");
    }

    @Test
    void aHintAfterASemicolonBelongsToTheNextStatement() {
        List<String> hints = new ArrayList<>();
        var _ =
                Parser.parse(
                        "begin; /*+a*/ select 1 /*+b*/; /*+c*/; commit",
                        _ -> {},
                        text -> hints.add(text.hints()));
        assertThat(hints).containsExactly("", "a b", "");
    }

    @Test
    void aWeakReadStaysInItsRegion() {
        assertThat(on(app.process(), () -> SqlTableNames.withWeakLevels(app.process().client())))
                .isEqualTo(Map.of("capstan/public/prices", Consistency.EVENTUAL));
        delayAll(50);
        assertReadsOldRow("eventual", "select n from prices");
        assertThat(millisOf(() -> run(app, "begin", "select n from prices", "commit")))
                .isLessThan(50);
    }

    @Test
    @Tag("slow")
    void aTokenBindsOnlyTheConnectionThatHasIt() {
        run(
                central,
                "create table carts (id int primary key, n int) with (replication = 'multi_primary', conflict = 'lww', shards = 1)",
                "insert into carts values (1, 1)");
        pass(1);
        changeBehindItsBack();
        run(central, "update carts set n = 2");
        SqlConnection user = connectBeside(app);
        run(
                user,
                "set capstan.consistency = read_your_writes",
                "set capstan.session_token = '"
                        + text(central, "show capstan.session_token")
                        + "'");
        for (String query : List.of("select n from orders", "select n from carts")) {
            assertThat(failure(user, query)).startsWith("57P03");
            assertReadsOldRow(
                    "read_your_writes", "set capstan.consistency = read_your_writes", query);
        }
        assertThat(
                        run(
                                user,
                                "select /*+ consistency(read_your_writes else eventual) */ n from carts"))
                .containsExactly(1L);
        assertThat(text(user, LEVEL)).isEqualTo("eventual");
        world.heal();
        pass(1);
        assertThat(run(user, "select n from carts union all select n from orders"))
                .containsExactly(2L, 2L);
    }

    @Test
    void aCausalWriteDependsOnItsTokenOrFails() {
        String columns =
                " (id int primary key) with (replication = 'multi_primary', consistency = 'causal', shards = 1)";
        run(central, "create table posts" + columns, "create table replies" + columns);
        SqlConnection second = connect(2);
        pass(15);
        run(central, "insert into posts values (1)");
        String carry =
                "set capstan.session_token = '" + text(central, "show capstan.session_token") + "'";
        HybridTime posted = on(central.process(), central.process().client()::sessionToken).seen();
        run(second, carry, "insert into replies values (1)");
        pass(1);
        assertThat(run(app, "table replies")).containsExactly(1L);
        assertThat(on(app.process(), app.process().client()::sessionToken).positions().values())
                .anyMatch(at ->
                        at.position() instanceof Position.CausalPast past
                                && !posted.isAfter(past.inherited().untracked()));

        cutOff(3);
        pass(1);
        run(central, "insert into posts values (2)");
        run(
                app,
                "set capstan.session_token = '"
                        + text(central, "show capstan.session_token")
                        + "'");
        assertThat(failure(app, "insert into replies values (2)")).startsWith("57P03");
        assertThat(
                        run(
                                connectBeside(app),
                                "insert into replies values (3)",
                                "select count(*) from replies"))
                .containsExactly(2L);
    }

    @Test
    void aBadTokenIsRefusedAndChangesNothing() {
        assertReadsOldRow(
                "read_your_writes",
                "set capstan.consistency = read_your_writes",
                "select n from orders");
        String good = text(app, "show capstan.session_token");
        var real =
                ((ParseResult.Value<SessionTokenText.ClusterToken>) SessionTokenText.parse(good))
                        .value();
        SessionToken token = real.token();
        ShardId shard = token.positions().lastKey();
        Map<String, String> bad =
                Map.of(
                        "too long", "A".repeat(100_000),
                        "malformed", "?",
                        "damaged",
                                good.substring(0, 15)
                                        + (good.charAt(15) == 'A' ? 'B' : 'A')
                                        + good.substring(16),
                        "belongs to cluster",
                                print(new ClusterId(real.cluster().value() + 1), token),
                        "ahead of",
                                print(
                                        real.cluster(),
                                        token.coveringAll(token.seen().plusMillis(20_000))),
                        "does not have",
                                print(
                                        real.cluster(),
                                        token.advance(
                                                shard,
                                                ReadPosition.atIndex(1L << 31, token.seen()),
                                                token.seen())));
        bad.forEach((why, text) ->
                assertThat(failure(app, "set capstan.session_token = '" + text + "'"))
                        .startsWith("22023")
                        .contains(why));
        assertThat(text(connectBeside(app), "show capstan.session_token")).isEqualTo(good);
    }

    private static String print(ClusterId cluster, SessionToken token) {
        return SessionTokenText.print(new SessionTokenText.ClusterToken(cluster, token));
    }
}
