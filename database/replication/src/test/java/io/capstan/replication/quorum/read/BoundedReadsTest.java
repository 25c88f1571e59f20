package io.capstan.replication.quorum.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Mutation;
import io.capstan.core.version.ConflictRule;
import io.capstan.replication.quorum.ThreeReplicas;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Which replicas a bounded read has to ask.
class BoundedReadsTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Duration BOUND = Duration.ofSeconds(5);
    private static final NodeId ONE = new NodeId(1);
    private static final NodeId TWO = new NodeId(2);

    private final ThreeReplicas replicas = new ThreeReplicas(ConflictRule.LWW);

    @Test
    void aReadReusesTheClosedTimesOfTheReadBeforeIt() {
        assertThat(replicas.readWithin(1, BOUND, KEY)).hasSize(3);
        assertThat(replicas.readWithin(1, BOUND, KEY)).containsExactly(ONE);
        replicas.advance(BOUND);
        assertThat(replicas.readWithin(1, BOUND, KEY)).hasSize(3);
    }

    @Test
    void watermarksOfALaterEpochProveNothing() {
        for (int other = 2; other <= 3; other++) replicas.receiveSummary(1, other, 2);
        assertThat(replicas.readWithin(1, BOUND, KEY)).hasSize(3);
        replicas.advance(BOUND);
        for (int other = 2; other <= 3; other++) replicas.receiveSummary(1, other, 1);
        assertThat(replicas.readWithin(1, BOUND, KEY)).containsExactly(ONE);
    }

    /// Otherwise every later read would ask that coordinator, and none could be answered without
    /// it.
    @Test
    void aWriteLostWithItsCoordinatorIsNotAwaited() {
        replicas.receiveWatermark(1, 2, 7);
        replicas.advance(BOUND);
        for (int other = 2; other <= 3; other++) replicas.receiveSummary(1, other, 1);
        assertThat(replicas.readWithin(1, BOUND, KEY)).containsExactly(ONE);
    }

    @Test
    void aClosedTimeIsUnusableWhileAWriteBeforeItIsMissing() {
        replicas.partition();
        replicas.write(2, new Mutation.Put(KEY, Bytes.utf8("v")));
        replicas.heal();
        replicas.readWithin(1, BOUND, Bytes.utf8("other"));
        assertThat(replicas.readWithin(1, BOUND, KEY)).contains(TWO);
    }
}
