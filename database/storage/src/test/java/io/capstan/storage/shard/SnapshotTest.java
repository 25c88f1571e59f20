package io.capstan.storage.shard;

import static io.capstan.storage.shard.ShardFixtures.REPLICA;
import static io.capstan.storage.shard.ShardFixtures.SHARD;
import static io.capstan.storage.shard.ShardFixtures.put;
import static io.capstan.storage.shard.ShardFixtures.tag;
import static io.capstan.storage.shard.ShardFixtures.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.port.KvBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests the transfer of a shard's state in chunks, also across crashes.
final class SnapshotTest {
    private static final SnapshotOptions OPTIONS =
            new SnapshotOptions(500, 2, Duration.ofSeconds(1));

    private final MemoryStore from = new MemoryStore();
    private final MemoryStore to = new MemoryStore();
    private final ShardStore leader = ShardFixtures.create(from, Partitioning.HASH);
    private final SnapshotChunkReader source = new SnapshotChunkReader(from, OPTIONS);

    private void fill(int rows) {
        long first = leader.appliedIndex() + 1;
        for (long i = first; i < first + rows; i++)
            leader.apply(i, 1, new HybridTime(i), put(tag(1, i, i, 1_000_000), "k" + i, "v" + i));
        ShardFixtures.write(from, leader);
    }

    private SnapshotChunk chunk(long index, int number) {
        return ((FetchResult.Chunk) source.chunk(SHARD, index, number, 0).atOnce()).chunk();
    }

    private List<SnapshotChunk> all() {
        List<SnapshotChunk> chunks = new ArrayList<>();
        chunks.add(chunk(0, 0));
        while (!chunks.getLast().last())
            chunks.add(chunk(chunks.getFirst().index(), chunks.size()));
        return chunks;
    }

    private InstallResult install(SnapshotInstaller sink, SnapshotChunk chunk, long applied) {
        KvBatch batch = new KvBatch();
        InstallResult installed = sink.install(chunk, applied, batch);
        to.write(batch);
        return installed;
    }

    private SnapshotInstaller sink() {
        return new SnapshotInstaller(to, SHARD, REPLICA);
    }

    private ShardStore follower() {
        return ShardStore.open(to, SHARD, REPLICA, ShardFixtures.rows()).orElseThrow();
    }

    private List<SnapshotChunk> canonical(SnapshotOptions options) {
        SnapshotChunkReader reader = new SnapshotChunkReader(from, options);
        List<SnapshotChunk> chunks = new ArrayList<>();
        while (chunks.isEmpty() || !chunks.getLast().last())
            chunks.add(
                    ((FetchResult.Chunk)
                                    reader.canonicalChunk(
                                                    SHARD, leader.appliedIndex(), chunks.size(), 0)
                                            .atOnce())
                            .chunk());
        return chunks;
    }

    @Test
    void aCanonicalSnapshotDependsNeitherOnGarbageCollectionNorOnSettings() {
        fill(50);
        for (long i = 51; i < 150; i++)
            leader.apply(
                    i, 1, new HybridTime(i), put(tag(1, i, i, 1_000_000), "k" + i % 2, "v" + i));
        ShardFixtures.write(from, leader);
        List<SnapshotChunk> before = canonical(OPTIONS);
        KvBatch removals = new KvBatch();
        leader.rows()
                .garbageCollector(VectorClock.EMPTY)
                .runStep(new HybridTime(140), 1_000, removals);
        from.write(removals);
        assertThat(canonical(SnapshotOptions.DEFAULT)).isEqualTo(before).hasSizeGreaterThan(2);
        ShardFixtures.create(to, Partitioning.HASH);
        SnapshotInstaller sink = sink();
        for (SnapshotChunk chunk : before) install(sink, chunk, 0);
        assertThat(follower().digest()).isEqualTo(leader.digest());
    }

    @Test
    void theLastChunkActivatesTheNewState() {
        ShardFixtures.create(to, Partitioning.HASH);
        fill(100);
        SnapshotInstaller sink = sink();
        List<SnapshotChunk> chunks = all();
        assertThat(chunks.size()).isGreaterThan(5);
        for (SnapshotChunk chunk : chunks.subList(0, chunks.size() - 1)) {
            assertThat(install(sink, chunk, 0))
                    .isEqualTo(new InstallResult.ChunkInstalled(chunk.number()));
            assertThat(follower().appliedIndex()).isZero();
        }
        assertThat(install(sink, chunks.getLast(), 0))
                .isEqualTo(new InstallResult.SnapshotComplete(100, 1));
        assertThat(follower().digest()).isEqualTo(leader.digest());
        assertThat(follower().history()).isEqualTo(leader.history());
        assertThat(follower().installedIndex()).isEqualTo(100);
    }

    /// The snapshot may be older than the epoch in which the replica was added.
    @Test
    void theCreationEpochSurvivesARestartAndASnapshot() {
        ShardFixtures.write(
                to, ShardStore.create(to, REPLICA, leader.descriptor(), 7, ShardFixtures.rows()));
        assertThat(follower().creationEpoch()).isEqualTo(7);
        fill(10);
        SnapshotInstaller sink = sink();
        for (SnapshotChunk chunk : all()) install(sink, chunk, 0);
        assertThat(follower().installedIndex()).isEqualTo(10);
        assertThat(follower().creationEpoch()).isEqualTo(7);
    }

    /// The state before the first entry is newer than no state.
    @Test
    void aSnapshotAtIndexZeroIsInstalledWhereThereIsNoState() {
        SnapshotInstaller sink = sink();
        SnapshotChunk founding = all().getFirst();
        assertThat(founding.index()).isZero();
        assertThat(install(sink, founding, 0)).isInstanceOf(InstallResult.Refused.class);
        assertThat(install(sink, founding, SnapshotInstaller.NOTHING))
                .isEqualTo(new InstallResult.SnapshotComplete(0, 0));
        assertThat(follower().descriptor()).isEqualTo(leader.descriptor());
        assertThat(follower().digest()).isEqualTo(leader.digest());
    }

    @Test
    void aRetryAfterTheSnapshotIsStillRecognised() {
        fill(10);
        SnapshotInstaller sink = sink();
        for (SnapshotChunk chunk : all()) install(sink, chunk, 0);
        Command retry = put(tag(1, 10, 10, 1_000_000), "k10", "again");
        ShardStore follower = follower();
        assertThat(follower.apply(11, 1, new HybridTime(11), retry))
                .isEqualTo(leader.apply(11, 1, new HybridTime(11), retry))
                .isInstanceOf(Outcome.Done.class);
        assertThat(value(follower, "k10")).isEqualTo("v10");
    }

    @Test
    void theStreamGoesOnAfterACrashOfTheReceiver() {
        fill(100);
        List<SnapshotChunk> chunks = all();
        install(sink(), chunks.get(0), 0);
        install(sink(), chunks.get(1), 0);
        SnapshotInstaller again = sink();
        SnapshotChunk unfinished = again.unfinished().orElseThrow();
        assertThat(unfinished.number()).isEqualTo(1);
        assertThat(unfinished.descriptor()).isEqualTo(chunks.getFirst().descriptor());
        for (SnapshotChunk chunk : chunks.subList(2, chunks.size())) install(again, chunk, 0);
        assertThat(follower().digest()).isEqualTo(leader.digest());
    }

    @Test
    void aChunkThatComesTwiceChangesNothing() {
        fill(100);
        SnapshotInstaller sink = sink();
        List<SnapshotChunk> chunks = all();
        for (SnapshotChunk chunk : chunks) {
            install(sink, chunk, 0);
            if (!chunk.last())
                assertThat(install(sink, chunk, 0))
                        .isEqualTo(new InstallResult.AlreadyInstalled(chunk.number()));
        }
        assertThat(follower().digest()).isEqualTo(leader.digest());
    }

    @Test
    void aShorterTransferOfTheSameStateStartsOverInsteadOfNeverEnding() {
        for (long i = 1; i <= 200; i++)
            leader.apply(
                    i, 1, new HybridTime(i), put(tag(1, i, i, 1_000_000), "k" + i % 20, "v" + i));
        ShardFixtures.write(from, leader);
        SnapshotInstaller sink = sink();
        List<SnapshotChunk> longer = all();
        for (SnapshotChunk chunk : longer.subList(0, longer.size() - 1)) install(sink, chunk, 0);
        KvBatch removals = new KvBatch();
        leader.rows()
                .garbageCollector(VectorClock.EMPTY)
                .runStep(new HybridTime(200), 1_000, removals);
        from.write(removals);
        source.closeAllOf(SHARD);
        List<SnapshotChunk> shorter = all();
        assertThat(shorter.size()).isLessThan(longer.size());
        assertThat(install(sink, shorter.getLast(), 0)).isInstanceOf(InstallResult.Refused.class);
        for (SnapshotChunk chunk : shorter) install(sink, chunk, 0);
        assertThat(follower().digest()).isEqualTo(leader.digest());
    }

    @Test
    void aNewerSnapshotReplacesAHalfInstalledOneAndLeavesNoRows() {
        fill(50);
        SnapshotInstaller sink = sink();
        install(sink, all().getFirst(), 0);
        fill(50);
        for (SnapshotChunk chunk : all()) install(sink, chunk, 0);
        assertThat(follower().digest()).isEqualTo(leader.digest());
        sweep();
        assertThat(to.rows).hasSize(from.rows.size());
    }

    private void sweep() {
        for (boolean more = true; more; ) {
            KvBatch batch = new KvBatch();
            more = StateGenerations.deleteObsolete(to.latest(), SHARD, batch);
            to.write(batch);
        }
    }

    @Test
    void aSnapshotOlderThanTheAppliedStateIsRefused() {
        fill(20);
        SnapshotInstaller sink = sink();
        assertThat(install(sink, chunk(0, 0), 20)).isInstanceOf(InstallResult.Refused.class);
        assertThat(to.rows).isEmpty();
    }

    @Test
    void aChunkOutOfOrderOrCorruptIsRefused() {
        fill(100);
        SnapshotInstaller sink = sink();
        List<SnapshotChunk> chunks = all();
        assertThat(install(sink, chunks.get(1), 0)).isInstanceOf(InstallResult.Refused.class);
        SnapshotChunk first = chunks.getFirst();
        for (int i = 0; i < first.data().length(); i++) {
            byte[] spoiled = first.data().toArray();
            spoiled[i] ^= 0x10;
            SnapshotChunk bad =
                    new SnapshotChunk(
                            first.index(),
                            first.term(),
                            first.descriptor(),
                            0,
                            first.last(),
                            Bytes.wrap(spoiled));
            assertThat(install(sink, bad, 0)).isInstanceOf(InstallResult.Refused.class);
        }
        assertThat(to.rows).isEmpty();
    }

    @Test
    void aSnapshotDoesNotChangeWhileTheShardGoesOn() {
        fill(100);
        long digest = leader.digest();
        SnapshotInstaller sink = sink();
        SnapshotChunk chunk = chunk(0, 0);
        install(sink, chunk, 0);
        while (!chunk.last()) {
            fill(5);
            chunk = chunk(100, chunk.number() + 1);
            install(sink, chunk, 0);
        }
        assertThat(follower().digest()).isEqualTo(digest);
    }

    @Test
    void idleSnapshotsAreClosedAndTheNumberOfOpenOnesIsBounded() {
        fill(100);
        chunk(0, 0);
        fill(1);
        chunk(0, 0);
        fill(1);
        assertThat(source.chunk(SHARD, 0, 0, 0).atOnce()).isInstanceOf(FetchResult.Missing.class);
        long later = Duration.ofSeconds(2).toNanos();
        assertThat(source.chunk(SHARD, 100, 1, later).atOnce())
                .isInstanceOf(FetchResult.Missing.class);
        assertThat(source.openCount()).isZero();
        assertThat(source.chunk(SHARD, 0, 0, later).atOnce()).isInstanceOf(FetchResult.Chunk.class);
    }

    /// Otherwise a node that sends many shards would wait until the first snapshots are idle.
    @Test
    void aFullyReadSnapshotIsClosedToMakeRoom() {
        fill(100);
        all();
        fill(1);
        SnapshotChunk begun = chunk(0, 0);
        fill(1);

        assertThat(chunk(0, 0).index()).isEqualTo(102);
        assertThat(source.openCount()).isEqualTo(2);
        assertThat(source.chunk(SHARD, begun.index(), 1, 0).atOnce())
                .isInstanceOf(FetchResult.Chunk.class);
        assertThat(source.chunk(SHARD, 100, 1, 0).atOnce()).isInstanceOf(FetchResult.Missing.class);
    }

    @Test
    void aStateFromSeveralSendersHasOnlyTheVersionsThatAllOfThemHad() {
        assertThat(installFromSendersAt(5, 9, 7)).contains(new HybridTime(9));
    }

    @Test
    void aSenderThatRecordsNoHorizonLeavesItUnknown() {
        assertThat(installFromSendersAt(5, 0, 5)).isEmpty();
    }

    /// The last horizon sends all remaining chunks; 0 stands for none.
    private Optional<HybridTime> installFromSendersAt(long... horizons) {
        fill(100);
        SnapshotInstaller sink = sink();
        for (int number = 0; ; number++) {
            long horizon = horizons[Math.min(number, horizons.length - 1)];
            Bytes key = StoreKeys.section(SHARD, 1, StoreKeys.GC_HORIZON);
            KvBatch record = new KvBatch();
            if (horizon == 0) record.delete(key);
            else record.put(key, Bytes.ofLong(horizon));
            from.write(record);
            source.closeAllOf(SHARD);
            SnapshotChunk chunk = all().get(number);
            install(sink, chunk, 0);
            if (chunk.last()) return follower().rows().gcHorizon();
        }
    }
}
