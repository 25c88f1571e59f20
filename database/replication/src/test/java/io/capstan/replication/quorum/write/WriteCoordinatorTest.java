package io.capstan.replication.quorum.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.replication.quorum.ReplicaHarness;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Writes at their coordinator, before other replicas answer.
class WriteCoordinatorTest {
    private static final Bytes ONE = Bytes.utf8("1");
    private static final Bytes TWO = Bytes.utf8("2");
    private static final long TIMEOUT_MILLIS = 2_000;

    /// A lookup that ends early continues at the first occurrence of the next key, so a key must
    /// not occur twice.
    @Test
    void aKeyWrittenTwiceIsQueriedOnce() {
        ReplicaHarness coordinator = coordinator(Map.of("consistency", "linearizable"));
        coordinator.request(
                coordinator.writeRequest(ReplicaCount.AS_TABLE, put(ONE), put(TWO), put(ONE)));
        assertThat(coordinator.takeSent())
                .extracting(sent -> ((QuorumMessage.NewestTimestampQuery) sent.message()).keys())
                .containsOnly(List.of(ONE, TWO));
    }

    /// It could undo a later deletion that is already forgotten.
    @Test
    void aWriteOlderThanTheVersionAgeIsRefused() {
        ReplicaHarness coordinator = coordinator(Map.of("version_age", "1s"));
        Request late = coordinator.writeRequest(ReplicaCount.AS_TABLE, put(ONE));
        coordinator.advance(1_001);
        coordinator.request(late);
        assertThat(coordinator.takeSent()).isEmpty();
        assertThat(refusal(coordinator)).isEqualTo(ErrorCode.EXPIRED);
    }

    /// An earlier attempt may have taken effect, and its register may have forgotten that.
    @Test
    void aConditionalWriteIsRefusedAfterItsExpiry() {
        ReplicaHarness coordinator = coordinator(Map.of("conditional", "on"));
        coordinator.request(coordinator.writeRequest(ReplicaCount.AS_TABLE, put(ONE)));
        coordinator.sync();
        var prepare = (QuorumMessage.Prepare) coordinator.takeSent().getFirst().message();
        coordinator.advance(10_001);
        coordinator.receive(
                2, new QuorumMessage.Promise(prepare.correlationId(), List.of(), false));
        assertThat(coordinator.takeSent()).isEmpty();
        assertThat(refusal(coordinator)).isEqualTo(ErrorCode.EXPIRED);
    }

    @Test
    void aTimedOutWriteThatWasNeverProposedIsRefused() {
        ReplicaHarness coordinator = coordinator(Map.of("conditional", "on"));
        coordinator.request(coordinator.writeRequest(ReplicaCount.AS_TABLE, put(ONE)));
        coordinator.advance(TIMEOUT_MILLIS);
        coordinator.fire(QuorumState.TIMEOUT);
        assertThat(refusal(coordinator)).isEqualTo(ErrorCode.NO_QUORUM);
    }

    /// The next proposer may find the proposal and complete it.
    @Test
    void aTimedOutWriteThatWasProposedIsUnknown() {
        ReplicaHarness coordinator = coordinator(Map.of("conditional", "on"));
        coordinator.request(coordinator.writeRequest(ReplicaCount.AS_TABLE, put(ONE)));
        coordinator.sync();
        var prepare = (QuorumMessage.Prepare) coordinator.takeSent().getFirst().message();
        coordinator.receive(
                2, new QuorumMessage.Promise(prepare.correlationId(), List.of(), false));
        coordinator.advance(TIMEOUT_MILLIS);
        coordinator.fire(QuorumState.TIMEOUT);
        assertThat(coordinator.replies.getFirst()).isInstanceOf(Outcome.Unknown.class);
    }

    /// Otherwise entries that the store has not applied would fill the memory.
    @Test
    @Tag("slow")
    void writesAreRefusedWhileTheStoreIsBehind() {
        ReplicaHarness coordinator = coordinator(Map.of("write_quorum", "one"));
        coordinator.stallStore();
        for (int i = 0; i < ReplicationOptions.DEFAULT.maxUncommittedEntries(); i++) {
            coordinator.request(coordinator.writeRequest(ReplicaCount.AS_TABLE, put(ONE)));
            coordinator.sync();
        }
        coordinator.replies.clear();
        coordinator.request(coordinator.writeRequest(ReplicaCount.AS_TABLE, put(ONE)));
        assertThat(refusal(coordinator)).isEqualTo(ErrorCode.DISK_STALLED);
    }

    private static ReplicaHarness coordinator(Map<String, String> options) {
        ReplicaHarness coordinator = new ReplicaHarness(1, options);
        coordinator.fire(Timer.START);
        coordinator.sync();
        coordinator.takeSent();
        return coordinator;
    }

    private static Mutation put(Bytes key) {
        return new Mutation.Put(key, Bytes.utf8("v"));
    }

    private static ErrorCode refusal(ReplicaHarness at) {
        return ((Refusal) at.replies.getFirst()).code();
    }
}
