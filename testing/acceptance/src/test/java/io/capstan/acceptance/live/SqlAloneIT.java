package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.SqlSession;
import org.junit.jupiter.api.BeforeAll;

/// The leader of a SQL database loses both other nodes just before a commit.
final class SqlAloneIT extends LiveFixture {
    private ClusterNode leader;

    @BeforeAll
    void createTables() {
        found(3);
        n1.sql()
                .run(
                        "create table ledger as select g as id, 0 as n from generate_series(1, 2) g",
                        "create table cart (id int primary key) with (replication = quorum, conflict = lww, read_quorum = 1, write_quorum = 1)");
        leader = leaderOf("sql.capstan");
    }

    @Step(1)
    void theOutcomeOfTheCommitIsUnknown() {
        SqlSession session = leader.sql().open();
        session.run("begin", "update ledger set n = 1");
        after(leader).pause();
        after(after(leader)).pause();
        session.fails("commit").startsWith("08007");
    }

    @Step(2)
    void theWaitForAMajorityEnds() {
        // The node has given up on the others during the commit, so it waits only for two
        // more heartbeats.

        leader.sql()
                .fails("set statement_timeout = 2000", "select * from ledger")
                .startsWith("57P03");
        leader.sql().fails("select * from ledger").startsWith("57P03");
    }

    @Step(3)
    void aQuorumTableGoesOn() {
        assertThat(leader.sql().run("insert into cart values (7)", "select * from cart"))
                .isEqualTo("7");
    }

    @Step(4)
    void afterwardsTheTransactionIsThereCompletelyOrNotAtAll() {
        cluster.members().forEach(ClusterNode::resume);
        awaitLeaders();
        assertThat(leader.sql().number("select count(distinct n) from ledger")).isOne();
    }
}
