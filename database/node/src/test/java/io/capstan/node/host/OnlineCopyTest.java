package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation.CopyTable;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What an online copy refuses, and what a client sees that does not follow it.
class OnlineCopyTest {
    private static CopyTable copy(JobCluster cluster, String options) {
        SortedMap<String, String> changes = new TreeMap<>();
        for (String pair : options.split(" ", -1))
            changes.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        return new CopyTable(cluster.shard().table(), "carts", changes);
    }

    @Test
    void aClientThatKeepsTheOldIdIsToldToOpenTheTableAgain() {
        JobCluster cluster = new JobCluster(3, JobCluster.RAFT);
        TableId old = cluster.shard().table();

        Job job = cluster.awaitEnd(cluster.start(copy(cluster, JobCluster.QUORUM)));

        assertThat(job.state()).isEqualTo(Job.State.DONE);
        assertThat(cluster.client.put(cluster.node("n2"), old, "k1", "late"))
                .isEqualTo(
                        new Refusal(
                                ErrorCode.UNKNOWN_TABLE,
                                "table 'carts' was replaced by a copy with another policy; open it"
                                        + " again by its name"));
        TableCopy row = cluster.catalog().copies().from(old).orElseThrow();
        assertThat(
                        cluster.client.get(
                                cluster.node("n3"), row.target().id(), "k1", Consistency.EVENTUAL))
                .isEqualTo("k1");
    }

    @ParameterizedTest
    @CsvSource({
        "replication=quorum conflict=siblings, replication=raft, drop its siblings",
        "replication=quorum conflict=crdt, replication=raft, its CRDTs",
        "replication=raft, replication=quorum conflict=siblings, one plain value",
        "replication=primary_backup ack=async, replication=raft, failover"
    })
    void aCopyThatCouldLoseSomethingIsRefused(String from, String to, String reason) {
        JobCluster cluster = new JobCluster(3, from);

        assertThat(cluster.refusal(copy(cluster, to))).contains(reason);
        assertThat(cluster.catalog().copies().isEmpty()).isTrue();
    }
}
