package io.capstan.replication.quorum.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Timer;
import io.capstan.replication.quorum.ReplicaHarness;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import io.capstan.replication.quorum.state.QuorumState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// After a shard has changed, each replica compares its rows with those of another one.
final class ScheduledComparisonTest {
    private static final long AGE_MILLIS = 60_000;

    private final ReplicaHarness replica = new ReplicaHarness(2, Map.of("version_age", "1m"));

    ScheduledComparisonTest() {
        replica.fire(Timer.START);
        replica.sync();
    }

    @Test
    void aReplicaThatFetchedItsMutationsComparesItsRows() {
        fetchOne();
        othersHoldTheSame();
        assertThat(startsComparison()).isTrue();
    }

    @Test
    void aComparisonMissedBecauseOfADeadPeerIsMadeUpFor() {
        fetchOne();
        othersHoldTheSame();
        replica.livenessChanged(1, Liveness.DEAD);
        replica.livenessChanged(3, Liveness.DEAD);
        assertThat(startsComparison()).isFalse();
        replica.livenessChanged(1, Liveness.ALIVE);
        replica.livenessChanged(3, Liveness.ALIVE);
        othersHoldTheSame();
        assertThat(startsComparison()).isTrue();
    }

    /// Replica 3 is alive but does not answer.
    @Test
    void awaitingAnAnswerKeepsNoShortTimer() {
        fetchOne();
        othersHoldTheSame();
        DotSet forgotten = new DotSet();
        replica.write(1, 2).merge().mutations().forEach(forgotten::add);
        replica.receive(3, new QuorumMessage.Mutations(List.of(), List.of(), forgotten, mark()));
        assertThat(startsComparison()).isTrue();
        replica.fire(QuorumState.COMPARE);
        assertThat(replica.timers.get(QuorumState.COMPARE)).isGreaterThan(Duration.ofSeconds(1));
    }

    @Test
    void aLateAnswerReportsNoLossOfARowThatCameMeanwhile() {
        fetchOne();
        othersHoldTheSame();
        long asked = nextComparison().orElseThrow().correlationId();
        QuorumMessage.Write write = replica.write(2, 2);
        replica.stallStore();
        replica.receive(1, write);
        replica.sync();
        assertThat(startsComparison()).as("the repeated read waits for the store").isFalse();
        replica.receive(
                3,
                new QuorumMessage.DifferingRows(
                        asked, new DotSet(), false, write.merge().rows(), Bytes.EMPTY));
        assertThat(replica.events).noneMatch(ActorEvent.RowsRepaired.class::isInstance);
    }

    private void fetchOne() {
        QuorumMessage.Write missed = replica.write(1, 1);
        replica.receive(
                3,
                new QuorumMessage.Mutations(
                        missed.merge().mutations(), missed.merge().rows(), new DotSet(), mark()));
        replica.sync();
    }

    private void othersHoldTheSame() {
        DotSet held = new DotSet();
        replica.write(1, 1).merge().mutations().forEach(held::add);
        for (int other = 1; other <= 3; other += 2)
            replica.receive(other, new QuorumMessage.Summary(held, mark(), false));
    }

    private Watermark mark() {
        return new Watermark(VectorClock.EMPTY, HybridTime.ZERO, replica.now(), 1);
    }

    /// Whether it starts a comparison within six times the table's `version_age`.
    private boolean startsComparison() {
        return nextComparison().isPresent();
    }

    private Optional<QuorumMessage.CompareRanges> nextComparison() {
        replica.takeSent();
        replica.advance(6 * AGE_MILLIS);
        replica.fire(QuorumState.COMPARE);
        return replica.takeSent().stream()
                .map(ReplicaHarness.SentMessage::message)
                .filter(QuorumMessage.CompareRanges.class::isInstance)
                .map(QuorumMessage.CompareRanges.class::cast)
                .findFirst();
    }
}
