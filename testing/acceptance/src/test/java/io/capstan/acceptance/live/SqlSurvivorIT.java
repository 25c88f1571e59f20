package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.SqlSession;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// Two of three nodes are lost. The third answers SQL reads at `eventual` on new connections, and
/// refuses writes.
final class SqlSurvivorIT extends LiveFixture {
    private ClusterNode survivor;

    @BeforeAll
    void loseTwoNodes() {
        found(3);
        n1.sql()
                .run(
                        "create table customers (id int primary key) with (partitioning = hash, shards = 3)",
                        "create table orders (id int primary key, customer int, note text unique)",
                        "insert into customers select generate_series(0, 99); insert into orders select g, g % 100, 'note ' || g from generate_series(1, 3000) g");
        survivor = leaderOf("sql.capstan");
        letPass(7000); // the shards become idle
        kill(after(survivor), after(after(survivor)));
    }

    private SqlSession eventual() {
        SqlSession session = survivor.sql().open();
        session.run("set capstan.consistency = 'eventual'");
        return session;
    }

    @Step(1)
    void itIsNotShownAsALeader() {
        within(
                60,
                () ->
                        survivor.prints("status --json")
                                .contains("\"leader\":\"none\"")
                                .doesNotContainPattern("\"leader\":\"n\\d"));
    }

    @Step(2)
    void itAnswersQueries() {
        assertThat(eventual().run("select count(*) from orders")).isEqualTo("3000");
        assertThat(eventual().run("select id from orders where note = 'note 7'")).isEqualTo("7");
        assertThat(
                        eventual()
                                .run(
                                        "select count(*) from orders join customers c on c.id = customer where c.id = 5"))
                .isEqualTo("30");
        assertThat(eventual().run("select count(*) from pg_tables where schemaname = 'public'"))
                .isEqualTo("2");
        for (String begin : List.of("begin", "begin isolation level repeatable read"))
            assertThat(eventual().run(begin, "select count(*) from customers", "commit"))
                    .isEqualTo("100");
    }

    @Step(3)
    void itAnswersCopiesAndPreparedStatements() {
        assertThat(eventual().copyOut("copy (select id from orders where id = 2) to stdout"))
                .containsExactly("2");
        SqlSession session =
                survivor.sql().with("options", "-c capstan.consistency=eventual").open();
        assertThat(session.copyOut("copy orders to stdout")).hasSize(3000);
        for (int i = 0; i < 20; i++)
            assertThat(session.prepared("select note from orders where id = ?", 3))
                    .isEqualTo("note 3");
    }

    @Step(4)
    void itRefusesWrites() {
        eventual().fails("delete from orders where id > 5000").startsWith("57P03");
        eventual().fails("update orders set note = note where customer = 5").startsWith("57P03");
    }

    @Step(5)
    void itDoesTheSameAfterItsOwnCrash() {
        crashAndRestart(survivor);
        itAnswersQueries();
        itAnswersCopiesAndPreparedStatements();
        itRefusesWrites();
    }
}
