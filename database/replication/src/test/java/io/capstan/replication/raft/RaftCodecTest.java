package io.capstan.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.random.Randomness;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.log.HardState;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.TermMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Encoding of Raft's messages, and compatibility with the bytes of earlier releases.
final class RaftCodecTest {
    private static final HybridTime STAMP = HybridTime.ofMillis(1_700_000_000_000L);

    static final List<TermMessage> SAMPLES =
            List.of(
                    new RaftMessage.PreVoteRequest(7, 300, 6),
                    new RaftMessage.PreVoteResponse(7, 8, true),
                    new RaftMessage.VoteRequest(8, 300, 6, true),
                    new RaftMessage.VoteResponse(8, false),
                    new LogMessage.AppendRequest(
                            8,
                            300,
                            6,
                            List.of(
                                    new Entry(301, 8, STAMP, Entry.Kind.NOOP, Bytes.EMPTY),
                                    new Entry(
                                            302,
                                            8,
                                            STAMP.next(),
                                            Entry.Kind.COMMAND,
                                            Bytes.utf8("body"))),
                            299,
                            STAMP.previous(),
                            302),
                    new LogMessage.AppendResponse(8, 302),
                    new LogMessage.AppendRejected(8, 300, 250, 5, true),
                    new LogMessage.Heartbeat(8, 12, 302, STAMP, 302, 303, true),
                    new LogMessage.HeartbeatResponse(8, 12, 303, 302, true),
                    new LogMessage.ReadIndexRequest(8, Long.MAX_VALUE),
                    new LogMessage.ReadIndexResponse(8, 77, 302, true),
                    new LogMessage.SnapshotRequest(
                            8,
                            -5,
                            STAMP,
                            new SnapshotChunk(
                                    302,
                                    8,
                                    TestGroup.descriptor(
                                            3, TestGroup.ids(1, 3), List.of(new ReplicaId(4))),
                                    2,
                                    true,
                                    Bytes.utf8("rows"))),
                    new LogMessage.SnapshotResponse(8, -5, 3),
                    new LogMessage.TimeoutNow(8));

    private static final List<TermMessage> OF_MEMORY =
            List.of(
                    new RaftMessage.RefillRequest(8, 5, 3),
                    new RaftMessage.RefillTarget(8, 5, 4),
                    new RaftMessage.ResetRequest(8, 5, true, 7, 2),
                    new RaftMessage.ResetResponse(8, 5, true, false, new HybridTime(9)));

    @Test
    void theBytesOfMemoryTablesAreFrozen() {
        assertThat(OF_MEMORY.stream().map(message -> encoded(message).hex()))
                .containsExactly(
                        "2008000000000000000503",
                        "2108000000000000000504",
                        "22080000000000000005010702",
                        "2308000000000000000501000000000000000009");
    }

    private static Bytes encoded(TermMessage message) {
        WireWriter out = new WireWriter();
        RaftCodec.INSTANCE.write(message, out);
        return out.bytes();
    }

    private static TermMessage decoded(Bytes bytes) {
        WireReader in = new WireReader(bytes);
        TermMessage message = RaftCodec.INSTANCE.read(in);
        in.requireEnd();
        return message;
    }

    @Test
    void everyKindOfMessageRoundTrips() {
        List<TermMessage> all = Stream.concat(SAMPLES.stream(), OF_MEMORY.stream()).toList();
        assertThat(all.stream().<Class<?>>map(Object::getClass))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(LogMessage.class, RaftMessage.class, RaftMessage.OfMemory.class)
                                .flatMap(type -> Stream.of(type.getPermittedSubclasses()))
                                .filter(Class::isRecord)
                                .toList());
        for (TermMessage message : all) assertThat(decoded(encoded(message))).isEqualTo(message);
    }

    @Test
    void theBytesMatchTheGoldenFile() throws IOException {
        try (var file = RaftCodecTest.class.getResourceAsStream("/golden/0.1/raft.txt")) {
            assertThat(file).isNotNull();
            List<String> lines =
                    new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
            assertThat(golden()).containsExactlyElementsOf(lines);
        }
    }

    static List<String> golden() {
        List<String> lines = new ArrayList<>();
        for (TermMessage message : SAMPLES) {
            String kind = message.getClass().getSimpleName();
            lines.add(kind + " " + encoded(message).hex());
        }
        HardState state = new HardState(7, new ReplicaId(2), -9, STAMP);
        lines.add("HardState " + state.encoded().hex());
        return lines;
    }

    @Test
    void corruptBytesAreMalformedOrAMessage() {
        Randomness random = new Randomness(20);
        for (int i = 0; i < 30_000; i++) {
            byte[] bytes = encoded(random.pick(SAMPLES)).toArray();
            for (int k = random.below(4); k >= 0; k--)
                bytes[random.below(bytes.length)] = (byte) random.nextLong();
            Bytes broken = Bytes.wrap(bytes).slice(0, 1 + random.below(bytes.length));
            try {
                TermMessage message = decoded(broken);
                assertThat(encoded(message).length()).isLessThanOrEqualTo(broken.length());
            } catch (MalformedDataException expected) {
                assertThat(expected).hasMessageNotContaining("null");
            }
        }
    }

    @Test
    void entriesThatDoNotFollowEachOtherAreRefused() {
        Entry stray = new Entry(9, 1, STAMP, Entry.Kind.NOOP, Bytes.EMPTY);
        var append = new LogMessage.AppendRequest(1, 3, 1, List.of(stray), 0, HybridTime.ZERO, 0);
        assertThatThrownBy(() -> decoded(encoded(append)))
                .isInstanceOf(MalformedDataException.class);
    }

    @Test
    void theHardStateRoundTrips() {
        HardState state = new HardState(7, new ReplicaId(2), -9, STAMP);
        assertThat(HardState.decoded(state.encoded())).isEqualTo(state);
        assertThatThrownBy(() -> HardState.decoded(Bytes.utf8("x")))
                .isInstanceOf(MalformedDataException.class);
    }
}
