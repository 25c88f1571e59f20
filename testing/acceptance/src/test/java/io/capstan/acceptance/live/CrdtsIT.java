package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// Counters, sets and maps in a secure cluster, on the quorum table `q` and the multi-primary table
/// `m`.
final class CrdtsIT extends LiveFixture {
    private static final String ANN = "{\"n\":-2,\"tags\":[\"java\"]}";

    @BeforeAll
    void createTables() {
        cluster.useCertificates("eve");
        found(3);
        createTable("q", "--replication quorum --conflict crdt --shards 1");
        createTable("m", "--replication multi_primary --conflict crdt --shards 1");
        for (String table : List.of("q", "m"))
            n1.succeeds("crdt add ann java sql --field tags --replies all --table", table);
        for (ClusterNode node : List.of(n1, n2))
            node.succeeds("crdt increment ann -2 --field n --id once --table q");
    }

    private static String value(ClusterNode node, String table, String key) {
        return node.output("crdt get --replies all --table", table, key);
    }

    @Step(1)
    void aWriteOfAnotherTypeIsRefused() {
        n1.fails("crdt increment ann --table q").contains("CAP-1409");
        n1.fails("kv put other hello --table m").contains("CAP-1405");
    }

    @Step(2)
    void aMissedRemovalMergesAndARepeatedIncrementCountsOnce() {
        kill(n3);
        for (String table : List.of("q", "m"))
            n1.succeeds("crdt remove ann sql --field tags --table", table);
        kill(n2);
        n1.succeeds("crdt increment likes 5 --id both --table m");
        kill(n1);
        start(n2, n3);
        n3.succeeds("crdt increment likes 5 --id both --table m");
        n3.succeeds("crdt increment likes 2 --table m");
        start(n1);
        awaitLeaders();
        assertThat(value(n3, "q", "ann")).isEqualTo(ANN);
        assertThat(value(n3, "m", "likes")).isEqualTo("7");
    }

    @Step(3)
    void valuesSurviveAnImportAndARestoreInPlace() {
        n1.succeeds("kv export --table q", file("rows.jsonl"));
        n1.succeeds("kv put --table q bob", ANN);
        n1.succeeds("kv import --table q", file("rows.jsonl"));
        n1.succeeds("backup create --table q,m", file("backups"));
        n1.succeeds("crdt increment ann 7 --field n --table q");
        n1.succeeds("crdt delete ann --table m");
        n1.succeeds("backup restore --replace --yes", file("backups"));
        assertThat(value(n2, "q", "ann")).isEqualTo(ANN);
        assertThat(value(n2, "m", "ann")).isEqualTo("{\"tags\":[\"java\"]}");
    }

    @Step(4)
    void anUpdateNeedsAGrant() {
        n1.succeeds("user create eve --no-password");
        n1.as("eve").fails("crdt increment likes --table q").contains("CAP-1903");
    }
}
