package io.capstan.replication.multiprimary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.ReadPositionCodec;
import io.capstan.replication.merge.MerkleTree;
import io.capstan.replication.merge.MutationHeader;
import io.capstan.replication.merge.RowDifferences;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Compare;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Differences;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Forgotten;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.NewDescriptor;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Progress;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Pull;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Report;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Writes;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class MultiPrimaryCodecTest {
    private static final VersionVector.Latest NAME =
            new VersionVector.Latest(new ReplicaId(2), 7, new HybridTime(900));
    private static final VersionVector HELD = VersionVector.of(NAME);
    private static final LatestWrites PAST =
            HELD.inShard(new ShardId(4))
                    .merge(HELD.inShard(new ShardId(5)))
                    .merge(LatestWrites.allUntil(new HybridTime(3)));

    private static List<MultiPrimaryMessage> messages() {
        RequestTag tag =
                new RequestTag(new RequestId(new ClientId(1), 2), 1, new HybridTime(1_000));
        Mutation put = new Mutation.Put(Bytes.utf8("k"), Bytes.utf8("v"));
        List<VersionedRow> rows =
                MutationHeader.of(NAME.dot(), tag, NAME.time(), Duration.ZERO)
                        .rows(new Command.ConditionalWrite(tag, List.of(), List.of(put)));
        Progress progress = new Progress(HELD, new HybridTime(950), 5, true);
        return List.of(
                new Report(1, progress, 6, false),
                new Writes(
                        1,
                        progress,
                        VersionVector.EMPTY,
                        List.of(Delivery.write(tag, NAME, rows, PAST)),
                        true),
                new Pull(1, HELD),
                new Forgotten(1),
                new Compare(
                        1,
                        8,
                        Bytes.utf8("a"),
                        List.of(new MerkleTree.Range(Bytes.utf8("z"), 9)),
                        true),
                new Differences(
                        1,
                        8,
                        new RowDifferences(false, rows, Bytes.utf8("k")),
                        VersionVector.EMPTY,
                        HELD,
                        PAST),
                new NewDescriptor(
                        new ShardDescriptor(
                                new ShardId(4),
                                new TableId(9),
                                Partitioning.HASH,
                                KeyRange.ALL,
                                2,
                                List.of(new Member(NAME.origin(), new NodeId(3))),
                                Configuration.ofVoters(List.of(NAME.origin())))));
    }

    @Test
    void everyMessageSurvivesItsBytesAndNoPrefixOfThemIsOne() {
        assertThat(messages()).hasSameSizeAs(MultiPrimaryMessage.class.getPermittedSubclasses());
        for (MultiPrimaryMessage message : messages()) {
            Bytes bytes = MultiPrimaryCodec.INSTANCE.encode(message);
            assertThat(MultiPrimaryCodec.INSTANCE.decode(bytes)).isEqualTo(message);
            for (int length = 0; length < bytes.length(); length++) {
                Bytes prefix = bytes.slice(0, length);
                assertThatThrownBy(() -> MultiPrimaryCodec.INSTANCE.decode(prefix))
                        .isInstanceOf(MalformedDataException.class);
            }
        }
    }

    @Test
    void theBytesOfMessagesEntriesHardStateAndTokensNeverChange() throws IOException {
        List<Bytes> all =
                new ArrayList<>(
                        messages().stream().map(MultiPrimaryCodec.INSTANCE::encode).toList());
        all.add(Delivery.copiedRows(List.of(), HELD, PAST).body());
        all.add(Delivery.withoutRows(Delivery.Kind.CAUGHT_UP, HELD, PAST).body());
        all.add(Delivery.withoutRows(Delivery.Kind.ANNOUNCEMENT, HELD, PAST).body());
        all.add(
                new HardState(
                                1,
                                2,
                                new HybridTime(3),
                                new LogPrefix(4, 5, HELD, VersionVector.EMPTY, PAST))
                        .encode());
        all.add(
                ReadPositionCodec.INSTANCE.encode(
                        new ReadPosition(
                                new Position.CausalPast(PAST, LatestWrites.NONE), NAME.time())));
        try (InputStream golden =
                Objects.requireNonNull(getClass().getResourceAsStream("golden.txt"))) {
            assertThat(all.stream().map(Bytes::hex))
                    .containsExactlyElementsOf(
                            Bytes.wrap(golden.readAllBytes()).utf8().lines().toList());
        }
    }
}
