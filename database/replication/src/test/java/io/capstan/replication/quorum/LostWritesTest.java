package io.capstan.replication.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Replica 1 has restarted without writes that it had sent.
final class LostWritesTest {
    private final ReplicaHarness replica = new ReplicaHarness(1, Map.of());
    private long question;

    @BeforeEach
    void restart() {
        replica.sync();
        replica.restart();
        replica.sync();
        question = ((QuorumMessage.Write) replica.takeSent().getFirst().message()).correlationId();
    }

    @Test
    void onlySummariesFromAfterTheAcknowledgementsCount() {
        assertThat(closesTimeAfterReport(2)).isFalse();
        assertThat(closesTimeAfterReport(3)).isFalse();
        acknowledge();
        assertThat(closesTimeAfterReport(2)).isFalse();
        assertThat(closesTimeAfterReport(3)).isTrue();
    }

    @Test
    void aLostWriteMustComeBack() {
        acknowledge();
        assertThat(closesTimeAfterReport(2, 1)).isFalse();
        assertThat(closesTimeAfterReport(3)).isFalse();
        replica.receive(2, replica.write(1, 1));
        replica.sync();
        assertThat(closesTimeAfterReport(3)).isTrue();
    }

    @Test
    void aLostWriteAfterAGapMustReachEveryMember() {
        acknowledge();
        replica.receive(2, replica.write(1, 2));
        replica.sync();
        assertThat(closesTimeAfterReport(2, 2)).isFalse();
        assertThat(closesTimeAfterReport(3)).isFalse();
        assertThat(closesTimeAfterReport(3, 2)).isTrue();
    }

    private void acknowledge() {
        replica.receive(2, new QuorumMessage.WriteAck(question));
        replica.receive(3, new QuorumMessage.WriteAck(question));
    }

    private boolean closesTimeAfterReport(long member, long... numbers) {
        var held = new DotSet();
        for (long number : numbers) replica.write(1, number).merge().mutations().forEach(held::add);
        replica.advance(1);
        var mark = new Watermark(VectorClock.EMPTY, replica.now(), replica.now(), 1);
        replica.receive(member, new QuorumMessage.Summary(held, mark, true));
        return replica.takeSent().stream()
                .anyMatch(sent ->
                        sent.message() instanceof QuorumMessage.Summary own
                                && own.watermark().closedTime().isAfter(HybridTime.ZERO));
    }
}
