package io.capstan.replication.quorum.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import org.junit.jupiter.api.Test;

class CoveredSummariesTest {
    private static final ReplicaId MEMBER = new ReplicaId(1);
    private static final long EPOCH = 4;

    private final CoveredSummaries summaries = new CoveredSummaries();

    private static DotSet upTo(long number) {
        DotSet mutations = new DotSet();
        mutations.add(new WriterIncarnation(MEMBER, 1), new DotSet.Interval(1, number));
        return mutations;
    }

    private DotSet afterReport(long reported, long heldHere) {
        Watermark watermark =
                new Watermark(VectorClock.EMPTY, HybridTime.ZERO, HybridTime.ZERO, EPOCH);
        var _ =
                summaries.add(
                        MEMBER,
                        new QuorumMessage.Summary(upTo(reported), watermark, false),
                        upTo(heldHere));
        return summaries.mutationsOf(MEMBER, EPOCH);
    }

    @Test
    void aSummaryCountsOnlyOnceAllItsMutationsAreHeldHere() {
        assertThat(afterReport(5, 4)).isEqualTo(new DotSet());
        assertThat(afterReport(9, 8)).isEqualTo(upTo(5));
        assertThat(afterReport(12, 12)).isEqualTo(upTo(12));
    }

    @Test
    void aSummaryDoesNotCountAfterAChangeOfMembers() {
        assertThat(afterReport(5, 5)).isEqualTo(upTo(5));
        assertThat(summaries.mutationsOf(MEMBER, EPOCH + 1)).isEqualTo(new DotSet());
    }
}
