package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MoveReplica;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node cannot fill a replica while its store flushes nothing.
class RemovalWithSlowCopyTest {
    @Test
    @Tag("slow")
    void laterAttemptsGetMoreTimeToFillTheReplica() {
        var cluster = new JobCluster(4, JobCluster.RAFT);
        cluster.node("n4").stallFlushes(true);
        cluster.ask(new AdminOperation.RemoveNode(cluster.id("n3")));
        cluster.await("a learner", _ -> cluster.holders(JobCluster.SHARD).contains("n4"));
        long first = cluster.shard().epoch();
        cluster.world.run(Duration.ofMinutes(4));
        long later = cluster.shard().epoch();
        cluster.world.run(Duration.ofMinutes(2));
        assertThat(cluster.shard().epoch()).isEqualTo(later).isGreaterThan(first);
        cluster.node("n4").stallFlushes(false);
        cluster.await("the removal", catalog -> catalog.isRemoved(cluster.id("n3")));
        cluster.assertNothingIsLost("n4");
    }

    @ParameterizedTest
    @ValueSource(strings = {JobCluster.QUORUM, "replication=multi_primary conflict=lww"})
    void theRemovalOfALostNodeEndsOnlyWhenTheSuccessorHasTheRows(String options) {
        var cluster = new JobCluster(4, options);
        NodeId lost = cluster.id("n4"); // a founder's removal would wait for the system group too
        cluster.awaitEnd(cluster.start(new MoveReplica(JobCluster.SHARD, cluster.id("n3"), lost)));
        cluster.world.kill("n4");
        cluster.world.run(Duration.ofSeconds(10));
        cluster.node("n3").stallFlushes(true);
        cluster.ask(new AdminOperation.RemoveNode(lost));
        cluster.await("n4 has left", _ -> !cluster.holders(JobCluster.SHARD).contains("n4"));
        cluster.world.run(Duration.ofSeconds(10));
        assertThat(cluster.catalog().isRemoved(lost)).isFalse();

        cluster.node("n3").stallFlushes(false);

        cluster.await("the removal", catalog -> catalog.isRemoved(lost));
        assertThat(cluster.shard().configuration().isJoint()).isFalse();
        cluster.assertNothingIsLost("n3");
    }

    @Test
    void aRemovalBeginsWhileAMovingShardHasVotersOnAllNodes() {
        var cluster = new JobCluster(4, JobCluster.QUORUM);
        cluster.node("n4").stallFlushes(true);
        cluster.start(new MoveReplica(JobCluster.SHARD, cluster.id("n3"), cluster.id("n4")));
        cluster.await("the move", _ -> cluster.shard().configuration().isJoint());
        cluster.ask(new AdminOperation.RemoveNode(cluster.id("n2")));
        cluster.node("n4").stallFlushes(false);
        cluster.await("the removal", catalog -> catalog.isRemoved(cluster.id("n2")));
        assertThat(cluster.holders(JobCluster.SHARD)).containsExactly("n1", "n3", "n4");
        cluster.assertNothingIsLost("n4");
    }
}
