package io.capstan.replication.quorum.register;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.replication.quorum.handoff.CoordinatorHints;
import io.capstan.replication.quorum.message.QuorumCodec;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The messages for linearizable tables and registers, and their encoding.
class RegisterMessagesTest {
    private static final HybridTime BALLOT = HybridTime.ofMillis(1_700_000_000_000L);
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Dot DOT = new Dot(new WriterIncarnation(new ReplicaId(1), 2), 3);
    private static final Watermark MARK =
            new Watermark(VectorClock.EMPTY, BALLOT, BALLOT.next(), 6);
    private static final VersionedRow ROW =
            new VersionedRow(
                    KEY,
                    new ProposedValue(
                                    new RequestId(new ClientId(4), 5),
                                    BALLOT.previous(),
                                    Optional.of(Bytes.utf8("v")),
                                    ResultCache.EMPTY)
                            .toVersion(DOT, BALLOT));

    private static final List<QuorumMessage> SAMPLES =
            List.of(
                    new QuorumMessage.NewestTimestampQuery(7, 6, List.of(KEY, Bytes.utf8("l"))),
                    new QuorumMessage.NewestTimestamp(7, BALLOT),
                    new QuorumMessage.Prepare(8, 6, KEY, BALLOT),
                    new QuorumMessage.Promise(8, List.of(ROW), true),
                    accept(List.of(ROW)),
                    new QuorumMessage.AcceptAck(9),
                    new QuorumMessage.Nack(9, BALLOT));

    private static QuorumMessage accept(List<VersionedRow> rows) {
        return new QuorumMessage.Accept(
                9, new Command.Merge(CoordinatorHints.NO_CLIENT, List.of(DOT), rows), MARK);
    }

    @Test
    void messagesRoundTripThroughTheCodec() {
        for (QuorumMessage message : SAMPLES)
            assertThat(decoded(encoded(message))).isEqualTo(message);
    }

    @Test
    void aProposalIsForOneRegister() {
        Bytes none = encoded(accept(List.of()));
        assertThatThrownBy(() -> decoded(none)).isInstanceOf(MalformedDataException.class);
    }

    @Test
    void corruptBytesAreMalformedOrAMessage() {
        Randomness random = new Randomness(20);
        for (int i = 0; i < 10_000; i++) {
            byte[] bytes = encoded(random.pick(SAMPLES)).toArray();
            bytes[random.below(bytes.length)] = (byte) random.nextLong();
            try {
                decoded(Bytes.wrap(bytes));
            } catch (MalformedDataException expected) {
                assertThat(expected).hasMessageNotContaining("null");
            }
        }
    }

    private static Bytes encoded(QuorumMessage message) {
        WireWriter out = new WireWriter();
        QuorumCodec.INSTANCE.write(message, out);
        return out.bytes();
    }

    private static QuorumMessage decoded(Bytes bytes) {
        WireReader in = new WireReader(bytes);
        QuorumMessage message = QuorumCodec.INSTANCE.read(in);
        in.requireEnd();
        return message;
    }
}
