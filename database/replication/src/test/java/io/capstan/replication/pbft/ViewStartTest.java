package io.capstan.replication.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.keys.Digests;
import io.capstan.replication.pbft.message.Chain;
import io.capstan.replication.pbft.message.Payload.ViewChange;
import io.capstan.replication.pbft.message.SlotVote;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests what four replicas may begin a view with.
final class ViewStartTest {
    private static final Bytes START = digest("start");
    private static final SlotVote X = new SlotVote(1, 3, START, digest("x"));
    private static final SlotVote Y = new SlotVote(1, 4, START, digest("y"));
    private static final ViewChange NOTHING = report(List.of(), List.of());

    private static Bytes digest(String name) {
        return Digests.sha256(Bytes.utf8(name));
    }

    private static ViewChange report(List<SlotVote> prePrepared, List<SlotVote> prepared) {
        return new ViewChange(
                1,
                5,
                new ReplicaId(1),
                0,
                new Chain(0, List.of(START)),
                prePrepared,
                prepared,
                Bytes.EMPTY);
    }

    private static ViewChange prepared(SlotVote... votes) {
        return report(List.of(votes), List.of(votes));
    }

    private static ViewChange accepted(SlotVote... votes) {
        return report(List.of(votes), List.of());
    }

    private static Optional<List<SlotVote>> decide(ViewChange... reports) {
        return ViewStart.decide(List.of(reports), 3, 2).map(ViewStart::batches);
    }

    @Test
    void aBatchThatNobodyHasPreparedIsDropped() {
        assertThat(decide(accepted(X), accepted(X), NOTHING)).contains(List.of());
    }

    @Test
    void aLiarsClaimOnlyDelaysTheDecision() {
        assertThat(decide(prepared(Y), prepared(X), accepted(X))).isEmpty();
        assertThat(decide(prepared(Y), prepared(X), accepted(X), NOTHING)).contains(List.of(X));
    }

    @Test
    void theLaterViewWins() {
        assertThat(
                        decide(
                                report(List.of(X, Y), List.of(X)),
                                report(List.of(X, Y), List.of(Y)),
                                NOTHING))
                .contains(List.of(Y));
    }

    @Test
    void aBatchAfterAnotherParentDoesNotCount() {
        SlotVote afterY = new SlotVote(2, 2, Y.digest(), digest("z"));
        assertThat(decide(prepared(X, afterY), accepted(X, afterY), NOTHING)).contains(List.of(X));
    }

    @Test
    void aCheckpointNeedsAnHonestReplica() {
        ViewChange ahead =
                new ViewChange(
                        1,
                        5,
                        new ReplicaId(1),
                        9,
                        new Chain(9, List.of(digest("false"))),
                        List.of(),
                        List.of(),
                        Bytes.EMPTY);
        assertThat(decide(ahead, NOTHING, NOTHING)).isEmpty();
        assertThat(decide(ahead, NOTHING, NOTHING, NOTHING)).contains(List.of());
    }
}
