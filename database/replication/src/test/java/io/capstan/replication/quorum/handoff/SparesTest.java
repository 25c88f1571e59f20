package io.capstan.replication.quorum.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Timer;
import io.capstan.replication.quorum.ReplicaHarness;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Spares store writes for replicas that are away, and coordinators select spares.
final class SparesTest {
    private static final Map<String, String> SLOPPY =
            Map.of("sloppy", "on", "version_age", "1m", "read_quorum", "one");

    private static final long LATER = 1_000;

    // ---- a spare ----------------------------------------------------------------------------

    @Test
    void aSpareAcknowledgesOnceItsDiskHasTheWrite() {
        ReplicaHarness spare = new ReplicaHarness(4, SLOPPY);
        spare.receive(1, spare.write(7, 1));
        assertThat(spare.takeSent()).isEmpty();
        spare.sync();
        assertThat(spare.takeSent())
                .containsExactly(new ReplicaHarness.SentMessage(1, new QuorumMessage.WriteAck(7)));
    }

    @Test
    void aHintGoesToAllReplicasButItsCoordinatorAndIsThenRemoved() {
        ReplicaHarness spare = spareWithOneHint();
        spare.fire(QuorumState.HINTS);
        List<ReplicaHarness.SentMessage> handed = spare.takeSent();
        assertThat(handed).extracting(ReplicaHarness.SentMessage::to).containsExactly(2L, 3L);
        spare.receive(2, written(handed));
        assertThat(spare.status()).startsWith("keeps=1/");
        spare.receive(3, written(handed));
        assertThat(spare.status()).startsWith("keeps=0/");
    }

    @Test
    void deadReplicasGetTheirHintsOnceTheyAreAlive() {
        ReplicaHarness spare = new ReplicaHarness(4, SLOPPY);
        spare.livenessChanged(2, Liveness.DEAD);
        spare.livenessChanged(3, Liveness.DEAD);
        spare.receive(1, spare.write(7, 1));
        spare.sync();
        spare.takeSent();
        spare.advance(LATER);
        spare.fire(QuorumState.HINTS);
        assertThat(spare.takeSent()).isEmpty();
        spare.livenessChanged(3, Liveness.ALIVE);
        spare.fire(QuorumState.HINTS);
        assertThat(spare.takeSent()).extracting(ReplicaHarness.SentMessage::to).containsExactly(3L);
    }

    @Test
    void hintsSurviveARestart() {
        ReplicaHarness spare = spareWithOneHint();
        spare.restart();
        spare.fire(QuorumState.HINTS);
        assertThat(spare.takeSent())
                .extracting(ReplicaHarness.SentMessage::to)
                .containsExactly(2L, 3L);
    }

    /// Otherwise it could undo a later deletion that is already forgotten.
    @Test
    void aHintKeepsTheTimeOfItsWriteAndExpires() {
        ReplicaHarness spare = spareWithOneHint();
        HybridTime named = spare.now().previous();
        spare.advance(59_000);
        spare.fire(QuorumState.HINTS);
        for (ReplicaHarness.SentMessage each : spare.takeSent())
            assertThat(((QuorumMessage.Write) each.message()).watermark().sentTime().millis())
                    .isLessThanOrEqualTo(named.millis());
        spare.advance(2_000);
        spare.fire(QuorumState.HINTS);
        assertThat(spare.takeSent()).isEmpty();
        assertThat(spare.status()).startsWith("keeps=0/").endsWith("given_up=1");
    }

    private static ReplicaHarness spareWithOneHint() {
        ReplicaHarness spare = new ReplicaHarness(4, SLOPPY);
        spare.receive(1, spare.write(7, 1));
        spare.sync();
        spare.takeSent();
        spare.advance(LATER);
        return spare;
    }

    private static QuorumMessage written(List<ReplicaHarness.SentMessage> handed) {
        return new QuorumMessage.WriteAck(
                ((QuorumMessage.Write) handed.getFirst().message()).correlationId());
    }

    // ---- a coordinator ----------------------------------------------------------------------

    @Test
    void noSpareIsAskedWhileEnoughReplicasAreAlive() {
        ReplicaHarness coordinator = coordinator();
        coordinator.livenessChanged(3, Liveness.DEAD);
        coordinator.request(put(coordinator, ReplicaCount.AS_TABLE));
        assertThat(coordinator.takeSent())
                .extracting(ReplicaHarness.SentMessage::to)
                .containsExactly(2L);
    }

    @Test
    void aSpareCountsForADeadReplicaAndIsNamedInTheEvidence() {
        ReplicaHarness coordinator = coordinator();
        coordinator.livenessChanged(2, Liveness.DEAD);
        coordinator.livenessChanged(3, Liveness.DEAD);
        coordinator.request(put(coordinator, ReplicaCount.AS_TABLE));
        coordinator.sync();
        List<ReplicaHarness.SentMessage> asked = coordinator.takeSent();
        assertThat(asked).extracting(ReplicaHarness.SentMessage::to).containsExactly(4L);
        assertThat(coordinator.replies).isEmpty();
        coordinator.receive(4, written(asked));
        ReplicaEvidence evidence = ((Outcome.Done) coordinator.replies.getFirst()).evidence();
        assertThat(evidence.answered()).containsExactly(new NodeId(1));
        assertThat(evidence.spares()).containsExactly(new NodeId(4));
    }

    @Test
    void sparesAreAskedWhenReplicasDoNotAnswer() {
        ReplicaHarness coordinator = coordinator();
        coordinator.request(put(coordinator, ReplicaCount.AS_TABLE));
        coordinator.sync();
        assertThat(coordinator.takeSent())
                .extracting(ReplicaHarness.SentMessage::to)
                .containsExactly(2L, 3L);
        coordinator.advance(LATER);
        coordinator.fire(QuorumState.HINTS);
        assertThat(coordinator.takeSent()).extracting(ReplicaHarness.SentMessage::to).contains(4L);
    }

    @Test
    void sparesDoNotCountForAnExplicitMajority() {
        ReplicaHarness coordinator = coordinator();
        coordinator.livenessChanged(2, Liveness.DEAD);
        coordinator.livenessChanged(3, Liveness.DEAD);
        coordinator.request(put(coordinator, ReplicaCount.MAJORITY));
        Refusal refused = (Refusal) coordinator.replies.getFirst();
        assertThat(refused.code()).isEqualTo(ErrorCode.NO_QUORUM);
    }

    private static ReplicaHarness coordinator() {
        ReplicaHarness coordinator = new ReplicaHarness(1, SLOPPY);
        coordinator.fire(Timer.START);
        coordinator.sync();
        coordinator.takeSent();
        return coordinator;
    }

    private static Request put(ReplicaHarness at, ReplicaCount replies) {
        return at.writeRequest(replies, new Mutation.Put(Bytes.utf8("k"), Bytes.utf8("v")));
    }
}
