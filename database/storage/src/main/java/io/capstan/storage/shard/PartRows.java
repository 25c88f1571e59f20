package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.port.ReusedBytes;
import io.capstan.kernel.port.RowProgramRunner;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The live rows of one part of a scan, and the range that they cover. The part ends with its
/// ranges, its shard, its number of rows or its time, or where its reader stops.
///
/// Invariant: the covered range has no live row but those that [#next] has returned, and a checked
/// part's hash includes all of these. So a commit checks also the rows that a filter has dropped.
final class PartRows implements RowProgramRunner.Rows, AutoCloseable {
    /// A part ends after this time, so that other scans get their turn and a cancelled one ends.
    private static final long SLICE_NANOS = 50_000_000;

    /// A program that is still at work on a row by then is declined.
    private static final long MAX_NANOS = 500_000_000;

    private static final int ROWS_PER_CLOCK_READING = 16;

    private final Function<KeyRange, VersionWalk> walks;
    private final RowsToRead.Part part;
    private final Partitioning partitioning;
    private final KeyRange span;
    private final Iterator<KeyRange> ranges;
    private final int maxExamined;
    private final LongSupplier nanos;
    private final long startNanos;
    private final List<Bytes> checkedVersions = new ArrayList<>();
    private final KeyDensity density = new KeyDensity();
    private @Nullable VersionWalk walk;

    /// The last walk that had a row.
    private @Nullable VersionWalk present;

    private int examined;
    private boolean isTimeUp;

    /// Null if the part has none.
    @Nullable PartnerRows partners;

    /// `ranges`: those of the part that this shard reads, ascending.
    PartRows(
            Function<KeyRange, VersionWalk> walks,
            RowsToRead.Part part,
            Partitioning partitioning,
            List<KeyRange> ranges,
            int maxExamined,
            LongSupplier nanos) {
        this.walks = walks;
        this.part = part;
        this.partitioning = partitioning;
        this.maxExamined = maxExamined;
        this.nanos = nanos;
        this.ranges = (part.backward() ? ranges.reversed() : ranges).iterator();
        span = KeyRanges.span(ranges);
        startNanos = nanos.getAsLong();
    }

    @Override
    public boolean next() {
        while (examined < maxExamined && !isTimeUp) {
            VersionWalk rows = walk != null && walk.hasNext() ? walk : nextRange();
            if (rows == null) return false;
            rows.next();
            if (examined++ % ROWS_PER_CLOCK_READING == 0) noteProgress();
            if (!rows.isLive()
                    || (partitioning != Partitioning.RANGE && !part.keys().contains(key())))
                continue;
            if (part.isChecked()) checkedVersions.add(storeKey());
            return true;
        }
        return false;
    }

    private @Nullable VersionWalk nextRange() {
        while (ranges.hasNext()) {
            close();
            walk = walks.apply(ranges.next());
            if (!walk.hasNext()) continue;
            present = walk;
            return walk;
        }
        return null;
    }

    private void noteProgress() {
        if (density.wants(examined)) density.passed(storeKey(), examined);
        isTimeUp = nanos.getAsLong() - startNanos > SLICE_NANOS;
    }

    @Override
    public Bytes key() {
        return keyOf(storeKey());
    }

    private Bytes storeKey() {
        return Objects.requireNonNull(present).storeKey();
    }

    private Bytes keyOf(Bytes version) {
        return partitioning.key(StoreKeys.routingKey(version));
    }

    @Override
    public Bytes value() {
        return valueInPlace().keep();
    }

    @Override
    public ReusedBytes valueInPlace() {
        return Objects.requireNonNull(present).value();
    }

    HybridTime expiry() {
        return Objects.requireNonNull(walk).expiry();
    }

    HybridTime version() {
        return StoreKeys.stamp(storeKey());
    }

    @Override
    public void checkTime() {
        long tookNanos = nanos.getAsLong() - startNanos;
        isTimeUp = tookNanos > SLICE_NANOS;
        if (tookNanos > MAX_NANOS) throw new IllegalStateException("the program takes too long");
    }

    @Override
    public RowProgramRunner.@Nullable Partner partner(KeyRange keys) {
        return partners == null ? null : partners.open(keys, this);
    }

    int examined() {
        return examined;
    }

    /// Whether it has only stopped because its reader has.
    boolean hasMore() {
        return examined < maxExamined && !isComplete();
    }

    private boolean isComplete() {
        return !ranges.hasNext() && (walk == null || !walk.hasNext());
    }

    /// All of its ranges if it has examined no row.
    KeyRange covered() {
        if (examined == 0 || isComplete()) return span;
        Bytes last = StoreKeys.routingKey(storeKey()).compact();
        return part.backward()
                ? new KeyRange(last, span.until())
                : new KeyRange(span.from(), DeletedRanges.after(last));
    }

    PageRead page() {
        RunningDigest hash = new RunningDigest(0);
        for (Bytes version : part.backward() ? checkedVersions.reversed() : checkedVersions)
            TransactionReader.addTo(hash, keyOf(version), StoreKeys.stamp(version));
        return new PageRead(part.keys(), covered(), hash.value(), examined);
    }

    /// Guesses the keys that follow in its ranges after every `rows` rows.
    List<Bytes> cuts(int rows) {
        return isComplete() ? List.of() : density.extrapolate(storeKey(), examined, rows, span);
    }

    @Override
    public void close() {
        if (walk != null) walk.close();
    }
}
