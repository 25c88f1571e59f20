package io.capstan.replication.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.keys.Digests;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Chain;
import io.capstan.replication.pbft.message.Checkpoint;
import io.capstan.replication.pbft.message.Payload;
import io.capstan.replication.pbft.message.Payload.AdvanceTime;
import io.capstan.replication.pbft.message.Payload.BatchReply;
import io.capstan.replication.pbft.message.Payload.BatchRequest;
import io.capstan.replication.pbft.message.Payload.History;
import io.capstan.replication.pbft.message.Payload.HistoryRequest;
import io.capstan.replication.pbft.message.Payload.NewView;
import io.capstan.replication.pbft.message.Payload.PrePrepare;
import io.capstan.replication.pbft.message.Payload.SnapshotMissed;
import io.capstan.replication.pbft.message.Payload.SnapshotReply;
import io.capstan.replication.pbft.message.Payload.SnapshotRequest;
import io.capstan.replication.pbft.message.Payload.Suspect;
import io.capstan.replication.pbft.message.Payload.ViewChange;
import io.capstan.replication.pbft.message.Payload.Votes;
import io.capstan.replication.pbft.message.PayloadCodec;
import io.capstan.replication.pbft.message.SlotVote;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests the bytes of messages and of the hard state.
final class PayloadCodecTest {
    private static final Bytes DIGEST = Digests.sha256(Bytes.EMPTY);
    private static final ShardDescriptor MEMBERS =
            new ShardDescriptor(
                    new ShardId(1),
                    new TableId(1),
                    Partitioning.HASH,
                    KeyRange.ALL,
                    2,
                    List.of(new Member(new ReplicaId(1), new NodeId(1))),
                    Configuration.ofVoters(List.of(new ReplicaId(1))));
    private static final Batch BATCH =
            Batch.of(
                    4,
                    DIGEST,
                    new HybridTime(5),
                    6,
                    List.of(Bytes.utf8("command")),
                    List.of(DIGEST),
                    Optional.of(MEMBERS));
    private static final Chain CHAIN = new Chain(4, List.of(DIGEST));
    private static final List<SlotVote> VOTES = List.of(new SlotVote(4, 2, DIGEST, DIGEST));
    private static final ViewChange REPORT =
            new ViewChange(1, 3, new ReplicaId(4), 3, CHAIN, VOTES, VOTES, Bytes.utf8("signature"));
    private static final Checkpoint END = Checkpoint.start(MEMBERS.shard()).after(BATCH);

    static final List<Payload> SAMPLES =
            List.of(
                    new PrePrepare(1, 2, BATCH),
                    new Votes(1, 2, true, 3, CHAIN, CHAIN, 4, false),
                    new Suspect(1, 2),
                    REPORT,
                    new NewView(1, 2, List.of(REPORT)),
                    new HistoryRequest(1, 2, true),
                    new History(CHAIN, List.of(BATCH)),
                    new BatchRequest(1, DIGEST),
                    new BatchReply(BATCH),
                    new SnapshotRequest(3, 0, true),
                    SnapshotReply.of(
                            END,
                            new SnapshotChunk(3, 1, MEMBERS, 0, true, Bytes.utf8("rows")),
                            true),
                    new SnapshotMissed(1),
                    new AdvanceTime(),
                    new Payload.Received(List.of(DIGEST)),
                    new Payload.Forwarded(
                            List.of(Bytes.utf8("command")), List.of(Bytes.utf8("tag"))));

    private static final HardState HARD_STATE =
            new HardState(
                    MEMBERS,
                    2,
                    true,
                    3,
                    END,
                    4,
                    Slots.Head.of(END),
                    4,
                    VOTES,
                    VOTES,
                    List.of(BATCH),
                    Optional.of(END));

    @Test
    void everyKindIsReadAsItWasWritten() {
        assertThat(SAMPLES.stream().<Class<?>>map(Object::getClass).toList())
                .containsExactlyInAnyOrder(Payload.class.getPermittedSubclasses());
        for (Payload sample : SAMPLES)
            assertThat(PayloadCodec.INSTANCE.decode(PayloadCodec.INSTANCE.encode(sample)))
                    .isEqualTo(sample);
        assertThat(HardState.decode(HARD_STATE.encode())).isEqualTo(HARD_STATE);
    }

    @Test
    void aBatchIsReadBackFromItsEntriesUnlessTheLastIsLost() {
        List<Entry> entries = BatchEntries.of(BATCH, 7);
        assertThat(BatchEntries.parse(entries)).containsExactly(BATCH);
        assertThat(BatchEntries.parse(entries.subList(0, entries.size() - 1))).isEmpty();
    }

    /// Other releases read these bytes, and compute these digests.
    @Test
    void theBytesNeverChange() {
        List<Bytes> all =
                new ArrayList<>(SAMPLES.stream().map(PayloadCodec.INSTANCE::encode).toList());
        all.addAll(
                List.of(
                        HARD_STATE.encode(),
                        BatchEntries.of(BATCH, 7).getLast().body(),
                        BATCH.digest()));
        assertThat(all.stream().map(bytes -> Digests.sha256(bytes).hex().substring(0, 8)).toList())
                .isEqualTo(
                        List.of(
                                ("5ad67fd1 c3f631d0 303b5b44 f7c50f2a c71482f9 538d22e3 4bebec81 25ccafe3 "
                                                + "eac20eae ca3b9aa2 83d89c0d 21b30739 9d1e0e2d c3bef083 47c64fca "
                                                + "f4c20812 918d6d29 afcd00d6")
                                        .split(" ")));
    }
}
