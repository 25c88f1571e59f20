package io.capstan.console.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.console.cluster.ClusterSample;
import io.capstan.console.http.Json;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.directory.Directory;
import io.capstan.core.directory.DirectoryEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Placement;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.statistics.ClusterStatistics;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.PartitionLayoutCodec;
import io.capstan.sqlstore.SqlKeyNames;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A range table of 1,000 shards, whose ids fall as their keys rise, while one of them splits.
class KeySpacePageTest {
    private static final TableId TABLE = new TableId(2);
    private static final KeySpacePage.Request REQUEST = new KeySpacePage.Request("t", 0, 0);

    private final KeySpacePage page =
            new KeySpacePage(
                    new ClusterSample(
                            "n1",
                            0,
                            List.of(),
                            List.of(new TableEntry(TABLE, "t", TablePolicy.DEFAULT)),
                            IntStream.range(0, 1_000).mapToObj(KeySpacePageTest::shard).toList(),
                            List.of(job(1, 3, Job.State.RUNNING), job(2, 999, Job.State.DONE)),
                            directory(),
                            new TreeMap<>()),
                    ClusterStatistics.UNKNOWN,
                    SqlKeyNames.NONE);

    private static ShardDescriptor shard(int id) {
        ReplicaId replica = new ReplicaId(1);
        return new ShardDescriptor(
                new ShardId(id),
                TABLE,
                Partitioning.RANGE,
                id == 999
                        ? PartitionLayout.KEY_VALUE.span(Bytes.utf8("secret/"))
                        : new KeyRange(
                                Bytes.utf8("secret" + (2_000 - id)),
                                Bytes.utf8("secret" + (2_001 - id))),
                1,
                List.of(new Member(replica, new NodeId(1))),
                Configuration.ofVoters(List.of(replica)));
    }

    /// The partition `secret` has an entry.
    private static SortedMap<Bytes, Bytes> directory() {
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        rows.put(
                Directory.key(TABLE),
                PartitionLayoutCodec.INSTANCE.encode(PartitionLayout.KEY_VALUE));
        rows.put(
                Directory.key(TABLE).concat(Bytes.utf8("secret/")),
                DirectoryEntry.encode(Placement.parse("placement=region=eu")));
        return rows;
    }

    private static Job job(long id, long shard, Job.State state) {
        return new Job(
                id,
                "split",
                "split",
                List.of(new ShardId(shard)),
                Bytes.EMPTY,
                true,
                state,
                true,
                0,
                0,
                0,
                JobNote.of(""),
                HybridTime.ZERO,
                HybridTime.ZERO);
    }

    @Test
    void aStripHasFewSegmentsInTheOrderOfTheKeysAndMarksRunningJobs() {
        List<KeySpacePage.Segment> segments =
                page.answer(REQUEST, Optional.empty()).tables().getFirst().segments();
        assertThat(segments).hasSizeLessThanOrEqualTo(KeySpacePage.MAX_SEGMENTS);
        assertThat(segments.getFirst().first()).isEqualTo(999);
        assertThat(segments.getLast().last()).isZero();
        assertThat(segments)
                .filteredOn(each -> each.job().equals("split"))
                .containsExactly(segments.getLast());
    }

    @Test
    void boundsAreSentOnlyToAViewerOfKeys() {
        assertThat(Json.print(page.answer(REQUEST, Optional.empty())))
                .contains("region=eu")
                .doesNotContain("secret");
        assertThat(Json.print(page.answer(REQUEST, Optional.of(ClusterStatistics.UNKNOWN))))
                .contains("secret1002", "\"secret\"");
    }
}
