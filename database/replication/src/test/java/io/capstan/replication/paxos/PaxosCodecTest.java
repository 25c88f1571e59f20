package io.capstan.replication.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.log.HardState;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.TermMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PaxosCodecTest {
    private static final HybridTime STAMP = HybridTime.ofMillis(1_700_000_000_000L);
    private static final Entry SLOT =
            new Entry(301, 7, STAMP, Entry.Kind.COMMAND, Bytes.utf8("body"));
    private static final Entry LATER =
            new Entry(304, 6, STAMP.next(), Entry.Kind.NOOP, Bytes.EMPTY);
    private static final ShardDescriptor SHARD =
            new ShardDescriptor(
                    new ShardId(7),
                    new TableId(9),
                    Partitioning.HASH,
                    KeyRange.ALL,
                    3,
                    List.of(new Member(new ReplicaId(1), new NodeId(1))),
                    Configuration.ofVoters(List.of(new ReplicaId(1))));
    private static final AcceptorRecord STORED =
            new AcceptorRecord(
                    new HardState(8, new ReplicaId(2), -9, STAMP), 299, 7, List.of(SLOT, LATER));

    private static final List<TermMessage> SAMPLES =
            List.of(
                    new PaxosMessage.PreVote(7, 299, 300, 6),
                    new PaxosMessage.PreVoteResponse(7, 8, true),
                    new PaxosMessage.Prepare(8, 300, true),
                    new PaxosMessage.Promise(8, 299, 6, 7, 300, List.of(SLOT, LATER), true),
                    new PaxosMessage.Accept(
                            new LogMessage.AppendRequest(
                                    8, 300, 6, List.of(SLOT), 299, STAMP.previous(), 302),
                            305),
                    new PaxosMessage.Accepted(8, 301, List.of(new SlotRange(303, 304))),
                    new LogMessage.AppendRejected(8, 300, 250, 8, true),
                    new LogMessage.Heartbeat(8, 12, 302, STAMP, 302, 303, true),
                    new LogMessage.HeartbeatResponse(8, 12, 303, 302, true),
                    new LogMessage.ReadIndexRequest(8, 77),
                    new LogMessage.ReadIndexResponse(8, 77, 302, true),
                    new LogMessage.SnapshotRequest(
                            8,
                            -5,
                            STAMP,
                            new SnapshotChunk(302, 8, SHARD, 2, true, Bytes.utf8("rows"))),
                    new LogMessage.SnapshotResponse(8, -5, 3),
                    new LogMessage.TimeoutNow(8));

    @Test
    void everyKindOfMessageAndTheAcceptorsRecordRoundTrip() {
        List<Class<?>> kinds = new ArrayList<>(List.of(LogMessage.class.getPermittedSubclasses()));
        kinds.removeAll(List.of(LogMessage.AppendRequest.class, LogMessage.AppendResponse.class));
        kinds.addAll(List.of(PaxosMessage.class.getPermittedSubclasses()));
        assertThat(SAMPLES.stream().<Class<?>>map(Object::getClass))
                .containsExactlyInAnyOrderElementsOf(kinds);
        for (TermMessage message : SAMPLES)
            assertThat(PaxosCodec.INSTANCE.decode(PaxosCodec.INSTANCE.encode(message)))
                    .isEqualTo(message);
        assertThat(AcceptorRecord.decoded(STORED.encoded())).isEqualTo(STORED);
    }

    @Test
    void theBytesMatchTheGoldenFile() throws IOException {
        List<String> lines = new ArrayList<>();
        for (TermMessage message : SAMPLES)
            lines.add(
                    message.getClass().getSimpleName().replace("Append", "Accept")
                            + " "
                            + PaxosCodec.INSTANCE.encode(message).hex());
        lines.add("AcceptorRecord " + STORED.encoded().hex());
        try (var file = PaxosCodecTest.class.getResourceAsStream("/golden/0.1/paxos.txt")) {
            assertThat(file).isNotNull();
            assertThat(new String(file.readAllBytes(), StandardCharsets.UTF_8).lines())
                    .containsExactlyElementsOf(lines);
        }
    }

    @Test
    void corruptBytesAreMalformedOrAMessage() {
        Randomness random = new Randomness(20);
        for (int i = 0; i < 3_000; i++) {
            byte[] bytes = PaxosCodec.INSTANCE.encode(random.pick(SAMPLES)).toArray();
            bytes[random.below(bytes.length)] = (byte) random.nextLong();
            try {
                TermMessage message = PaxosCodec.INSTANCE.decode(Bytes.wrap(bytes));
                assertThat(PaxosCodec.INSTANCE.encode(message).length())
                        .isLessThanOrEqualTo(bytes.length);
            } catch (MalformedDataException expected) {
                assertThat(expected).hasMessageNotContaining("null");
            }
        }
    }
}
