package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.port.RowProgramRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reads one part of a scan from a snapshot of the store, and runs its program. The host's loop
/// creates it once the read is granted, and a reader thread runs it.
///
/// The snapshot has every version up to the read's time. So the answer stays true whatever becomes
/// of the replica meanwhile: it may lose its leadership, split, or collect those versions.
public final class PartReader implements Readers.Job {
    /// A longer output would not fit into a frame, and is declined.
    private static final int MAX_OUTPUT_BYTES = 3 << 20;

    /// What a row of an answer takes in memory, besides its key and value.
    private static final int ROW_OVERHEAD_BYTES = 128;

    /// A part is planned to reach this share of its limits, so that most end at their cut.
    private static final double PLANNED_SHARE = 0.75;

    private final KvStore.Snapshot snapshot;
    private final KvStore.View versions;

    /// Null while a large commit has rows that are still staged, which `versions` merges in.
    private final ScanCache.@Nullable Reading cache;

    private final Bytes section;
    private final Partitioning partitioning;
    private final RowsToRead.Part part;
    private final List<KeyRange> ranges;
    private final HybridTime time;
    private long resultBytes;

    /// Null if the part has none.
    @Nullable PartnerRows partners;

    PartReader(
            KvStore.Snapshot snapshot,
            KvStore.View versions,
            ScanCache.@Nullable Reading cache,
            VersionSpan shard,
            Partitioning partitioning,
            RowsToRead.Part part,
            HybridTime time) {
        this.snapshot = snapshot;
        this.versions = versions;
        this.cache = cache;
        this.partitioning = partitioning;
        this.part = part;
        this.time = time;
        section = shard.section();
        List<KeyRange> here = KeyRanges.within(part.ranges(), shard.range());
        // A hash stands for all rows in the covered range, so that must have no gaps.
        ranges =
                part.isChecked()
                        ? List.of(part.backward() ? here.getLast() : here.getFirst())
                        : here;
    }

    /// Only a scan that is likely to read on adds to the cache. One of several ranges must also
    /// have a program: without, it is usually a batch of lookups.
    static PartReader cached(
            KvStore.Snapshot snapshot,
            ScanCache.Partition cache,
            VersionSpan shard,
            Partitioning partitioning,
            RowsToRead.Part part,
            HybridTime time) {
        boolean isLong =
                (part.ranges().size() == 1 || !part.program().isEmpty())
                        && part.limit() > Query.MAX_ROWS;
        ScanCache.Reading reading =
                cache.begin(new VersionSpan(shard.section(), part.span()), isLong, time);
        if (part.ranges().size() > 1) reading.skipShortBlocks();
        return new PartReader(
                snapshot,
                new CachedVersions(snapshot, reading, time, true),
                reading,
                shard,
                partitioning,
                part,
                time);
    }

    /// Call it on the loop, after the job has run.
    public void end() {
        if (cache != null) cache.end();
    }

    @Override
    public int maxExamined() {
        return part.maxExamined();
    }

    /// Whatever fails, the client reads the rows as pages. A broken store fails again there, on the
    /// loop, which knows what to do.
    @Override
    public Result run(RowProgramRunner programs, int maxRows, LongSupplier nanos) {
        int mostRows =
                part.isChecked() ? Math.min(maxRows, TransactionLimits.MAX_PART_ROWS) : maxRows;
        var rows =
                new PartRows(
                        this::walk,
                        part,
                        partitioning,
                        ranges,
                        Math.min(mostRows, part.maxExamined()),
                        nanos);
        rows.partners = partners;
        try (snapshot;
                rows;
                var _ = partners) {
            // Staged rows can only be merged in forwards.
            if (part.backward() && cache == null) return declined(rows);
            if (part.program().isEmpty()) return answer(rows, collect(rows), Bytes.EMPTY, mostRows);
            Bytes output = programs.run(part.program(), rows, part.limit()).orElse(null);
            if (output == null || output.length() > MAX_OUTPUT_BYTES) return declined(rows);
            resultBytes = output.length();
            return answer(rows, List.of(), output, mostRows);
        } catch (RuntimeException | StackOverflowError _) {
            return declined(rows);
        }
    }

    private VersionWalk walk(KeyRange range) {
        return new VersionWalk(versions, new VersionSpan(section, range), time, part.backward());
    }

    private List<Row> collect(PartRows rows) {
        List<Row> found = new ArrayList<>();
        while (found.size() < part.limit()
                && resultBytes < RowProgramRunner.FULL_OUTPUT_BYTES
                && rows.next()) {
            Row row = new Row(rows.key(), rows.value(), rows.version(), Bytes.EMPTY, rows.expiry());
            resultBytes += ROW_OVERHEAD_BYTES + row.key().length() + row.value().length();
            found.add(row);
        }
        return found;
    }

    private Result answer(PartRows rows, List<Row> found, Bytes output, int mostRows) {
        double fitting =
                rows.hasMore()
                        ? rows.examined()
                        : (double) rows.examined()
                                * RowProgramRunner.FULL_OUTPUT_BYTES
                                / (resultBytes + 1);
        int spacing = (int) Math.ceil(PLANNED_SHARE * Math.min(mostRows, fitting));
        List<Bytes> cuts = ranges.size() == 1 ? rows.cuts(spacing) : List.of();
        return new TransactionResult.PartRead(rows.page(), false, found, output, cuts, List.of());
    }

    private Result declined(PartRows rows) {
        return TransactionResult.PartRead.declined(part.keys(), rows.covered());
    }
}
