package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.Query;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Scans over many deleted rows: what they find, and how many rows of the store they visit.
@Tag("slow")
class DeletedRowScansTest {
    private static final WriterIncarnation WRITER = new WriterIncarnation(new ReplicaId(1), 1);

    /// Enough for the rows around the last deletions, which no search has covered yet.
    private static final int FEW = 4 * DeletedRanges.CHECK_EVERY;

    private final MemoryStore store = new MemoryStore();
    private ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE);
    private String value = "v";
    private boolean merges;
    private long writes;
    private int writesPerBatch = 100;

    private void open(Partitioning partitioning, boolean mergesWrites) {
        merges = mergesWrites;
        shard = ShardFixtures.create(store, partitioning);
        if (merges) shard.useConflictRule(ConflictRule.LWW);
    }

    private void reopen() {
        ShardFixtures.write(store, shard);
        shard =
                ShardStore.open(
                                store,
                                ShardFixtures.SHARD,
                                ShardFixtures.REPLICA,
                                ShardFixtures.rows())
                        .orElseThrow();
        if (merges) shard.useConflictRule(ConflictRule.LWW);
    }

    private static String key(int number) {
        return "job" + Integer.toString(1_000_000 + number).substring(1);
    }

    private void write(int number, boolean deletes) {
        long index = ++writes;
        HybridTime stamp = new HybridTime(index);
        RequestTag tag = ShardFixtures.tag(1, index, index, Long.MAX_VALUE);
        String key = key(number);
        Command command =
                merges
                        ? merge(key, deletes, stamp)
                        : deletes
                                ? ShardFixtures.delete(tag, key)
                                : ShardFixtures.put(tag, key, value);
        shard.apply(index, 1, stamp, command);
        if (index % writesPerBatch == 0) ShardFixtures.write(store, shard);
    }

    private Command merge(String key, boolean deletes, HybridTime stamp) {
        Dot dot = new Dot(WRITER, stamp.value());
        RowVersion version =
                new RowVersion(
                        dot,
                        stamp,
                        new RequestId(new ClientId(1), stamp.value()),
                        stamp,
                        VectorClock.EMPTY,
                        deletes ? Optional.empty() : Optional.of(Bytes.utf8("v")),
                        HybridTime.ZERO);
        return new Command.Merge(
                ShardFixtures.tag(1, stamp.value(), 1, Long.MAX_VALUE),
                List.of(dot),
                List.of(new VersionedRow(Bytes.utf8(key), version)));
    }

    private record Page(List<String> keys, Bytes continuation) {}

    private Page page(String from, int limit, Bytes after) {
        Query.Scan scan = new Query.Scan(Bytes.utf8(from), Bytes.EMPTY, limit, after);
        if (!merges) {
            Result.Rows rows = ShardFixtures.rows(shard.read(scan));
            return new Page(
                    rows.rows().stream().map(row -> row.key().utf8()).toList(),
                    rows.continuation());
        }
        FetchResult.LiveRows rows = live(scan, List.of());
        return new Page(
                rows.rows().stream().map(row -> row.key().utf8()).toList(), rows.continuation());
    }

    private FetchResult.LiveRows live(Query.Scan scan, List<DotSet> readers) {
        HybridTime now = new HybridTime(writes);
        return shard.rows().liveRows(new FetchRequest.LiveRows(scan, 0, now, readers));
    }

    private List<String> scan(String from, int limit) {
        List<String> keys = new ArrayList<>();
        Bytes after = Bytes.EMPTY;
        do {
            Page page = page(from, limit, after);
            keys.addAll(page.keys());
            after = page.continuation();
        } while (!after.isEmpty());
        return keys;
    }

    /// Rows come in at one end and are deleted at the other; a few jobs overtake others.
    private void useAsQueue(int rows, int left) {
        for (int i = 0; i < rows; i++) write(i, false);
        for (int i = 0; i < rows - left; i++) write(i ^ 3, true);
    }

    @Test
    void replicasWhoseAnswersAreComparedPageAsIfDeletedRowsWereGone() {
        write(1, false);
        write(2, false);
        write(2, true);
        Query.Scan first = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, 1, Bytes.EMPTY);
        assertThat(ShardFixtures.rows(shard.read(first)).continuation().isEmpty()).isFalse();
        assertThat(ShardFixtures.rows(shard.readAlike(first)).continuation().isEmpty()).isTrue();
    }

    /// By hash, consecutive jobs lie far apart: there the first scan finds the ranges, as below.
    @ParameterizedTest
    @CsvSource({"true,100", "false,100", "true,7999", "false,7999"})
    void theFirstRowIsFoundWithoutVisitingTheDeletedOnes(boolean mergesWrites, int batch) {
        writesPerBatch = batch;
        open(Partitioning.RANGE, mergesWrites);
        useAsQueue(12_000, 4);
        if (batch > FEW) ShardFixtures.write(store, shard);
        long before = store.visited;
        assertThat(page("", 1, Bytes.EMPTY).keys()).hasSize(1);
        assertThat(page("job", 1, Bytes.EMPTY).keys()).hasSize(1);
        assertThat(scan("job", 10)).hasSize(4);
        assertThat(store.visited - before).isLessThan(3 * FEW);
    }

    @Test
    void theSearchForRangesPassesFewLargeValues() {
        value = "v".repeat(DeletedRanges.MAX_SEARCHED_BYTES / 16);
        writesPerBatch = DeletedRanges.CHECK_EVERY;
        for (int i = 0; i < writesPerBatch; i++) write(i, false);
        long before = store.visited;
        for (int i = 0; i < writesPerBatch; i++) write(i, true);
        assertThat(store.visited - before).isBetween(16L, 64L);
    }

    /// After a restart the ranges are found by the first scan, in pages of limited work.
    @ParameterizedTest
    @CsvSource({"RANGE,true", "RANGE,false", "HASH,true"})
    void theFirstScanAfterARestartFindsTheRangesForTheOthers(
            Partitioning partitioning, boolean mergesWrites) {
        open(partitioning, mergesWrites);
        useAsQueue(20_000, 4);
        reopen();
        long before = store.visited;
        page("", 1, Bytes.EMPTY);
        assertThat(store.visited - before).isLessThan(3 * KvStateMachine.MAX_VISITED);
        assertThat(scan("", 10)).hasSize(4);
        before = store.visited;
        assertThat(scan("", 10)).hasSize(4);
        assertThat(store.visited - before).isLessThan(FEW);
    }

    @ParameterizedTest
    @CsvSource({"RANGE,true", "RANGE,false", "HASH,true", "HASH,false"})
    void scansFindExactlyTheRowsThatAreThere(Partitioning partitioning, boolean mergesWrites) {
        open(partitioning, mergesWrites);
        Randomness random = new Randomness(5);
        TreeSet<String> expected = new TreeSet<>();
        for (int step = 0; step < 300; step++) {
            int first = random.below(800);
            boolean deletes = random.chance(0.6);
            for (int i = first; i < first + (deletes ? random.below(300) : 3); i++) {
                write(i, deletes);
                if (deletes) expected.remove(key(i));
                else expected.add(key(i));
            }
            if (random.chance(0.05)) reopen();
            String from = random.nextBoolean() ? "" : key(random.below(900));
            assertThat(scan(from, 1 + random.below(20)))
                    .as("step %s", step)
                    .containsExactlyInAnyOrderElementsOf(expected.tailSet(from));
        }
    }

    /// Otherwise the reader would take the row's old value for the newest.
    @ParameterizedTest
    @CsvSource({"RANGE", "HASH"})
    void aDeletionThatAReaderLacksIsListed(Partitioning partitioning) {
        open(partitioning, true);
        useAsQueue(2_000, 0);
        ShardFixtures.write(store, shard);
        Query.Scan all = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, 10, Bytes.EMPTY);
        page("", 1, Bytes.EMPTY);
        DotSet reader = shard.rows().held().copy();
        assertThat(live(all, List.of(reader)).rows()).isEmpty();
        reader.remove(new Dot(WRITER, 2_501));
        assertThat(live(all, List.of(reader)).rows())
                .singleElement()
                .satisfies(row -> assertThat(row.key()).isEqualTo(Bytes.utf8(key(500 ^ 3))));
        assertThat(live(all, List.of(new DotSet())).rows()).hasSizeGreaterThan(1_000);
        assertThat(live(all, List.of(reader)).skipped().events().count(WRITER)).isEqualTo(4_000);
    }
}
