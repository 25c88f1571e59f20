package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.RowWeight;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the rows of a table of cells small enough for one message, at the coordinator of their
/// writes.
///
/// | what counts | limit, if that of a row is 2 MiB | for |
/// | --- | --- | --- |
/// | live values | 2 MiB | writes that were not promised room ([RowRoom]) |
/// | also deletions, expired values and promises | 3 MiB | the same |
/// | all that is stored | 3.375 MiB: a head and a row fit a frame beside a page | promised writes |
///
/// A write that does not make its row heavier always passes.
final class CellRowSizes {
    /// Beyond these, the oldest promise is forgotten. Its write still has the last limit's margin.
    private static final int MAX_PROMISES = 1024;

    private static final Duration PROMISE_TIME = Duration.ofSeconds(15);

    /// The most bytes of tombstones that one write takes along; later writes take the rest.
    private static final int MAX_TOMBSTONE_BYTES = 256 << 10;

    // About what each weighs beside its content.
    private static final int CELL_BYTES = 16;
    private static final int VERSION_BYTES = 64;

    private record Promise(Bytes key, int cellsHash, int bytes, long untilNanos) {}

    private final ReplicaState<?> state;
    private final int maxLiveBytes;
    private final ArrayDeque<Promise> promises = new ArrayDeque<>();

    CellRowSizes(ReplicaState<?> state) {
        this.state = state;
        maxLiveBytes = state.options.maxCellRowBytes();
    }

    /// Whether the write fits whatever its rows contain. It may then be admitted as if they were
    /// empty.
    boolean surelyFits(Bytes key, RowWeight held, Cells written) {
        long added = promisedBytes(key) + weightOf(written);
        return held.valueBytes() + added <= maxLiveBytes
                && held.allBytes() + added <= maxStoredBytes();
    }

    private long maxStoredBytes() {
        return maxLiveBytes * 3L / 2;
    }

    private long promisedBytes(Bytes key) {
        long promised = 0;
        for (Promise each : promises) if (each.key.equals(key)) promised += each.bytes;
        return promised;
    }

    /// Null if all rows have room. A write that only asks is then promised it.
    @Nullable Refusal admit(CellWrite write, Function<Bytes, @Nullable VersionedRow> rowOf) {
        while (!promises.isEmpty() && state.nanos() - promises.getFirst().untilNanos > 0)
            promises.removeFirst();
        for (Map.Entry<Bytes, Cells> each : write.rows().entrySet()) {
            if (!write.room().isEmpty())
                forgetPromise(each.getKey(), each.getValue().encode().hashCode());
            Refusal refused =
                    refusal(
                            each.getKey(),
                            rowOf.apply(each.getKey()),
                            each.getValue(),
                            write.isPromised());
            if (refused != null) return refused;
        }
        if (write.onlyAsks()) write.rows().forEach(this::promise);
        return null;
    }

    private @Nullable Refusal refusal(
            Bytes key, @Nullable VersionedRow held, Cells written, boolean isPromised) {
        long weight = held == null ? 0 : held.weight();
        long promised = promisedBytes(key);
        if (weight + promised + weightOf(written) <= maxLiveBytes) return null;
        Cells before = held == null ? Cells.NONE : CellRows.cellsOf(held);
        Cells after = before.merge(written);
        int liveBytes = sizeOf(after.live(nowSeconds()));
        if (!isPromised
                && liveBytes > sizeOf(before.live(nowSeconds()))
                && liveBytes + VERSION_BYTES * liveVersions(held) > maxLiveBytes)
            return full(
                    "a row would have more than "
                            + maxLiveBytes
                            + " bytes with this write; delete or replace some of its columns, or spread the data over more rows");
        int growth = sizeOf(after) - sizeOf(before);
        long limit = isPromised ? maxLiveBytes * 27L / 16 : maxStoredBytes();
        if (growth <= 0) return null;
        long stored =
                held == null || weight + growth <= limit
                        ? weight + growth
                        : weightAfter(held, written, after);
        if (stored > limit)
            return full(
                    "a row would have more than "
                            + limit
                            + " bytes with its recent deletions; wait until those are purged (soonest with gc_grace_seconds = 0), or delete the whole collection or partition");
        return isPromised || stored + promised <= limit
                ? null
                : new Refusal(
                        ErrorCode.OVERLOADED,
                        "other batches are about to fill the row; retry later");
    }

    /// Without the versions of which no cell remains.
    private static long weightAfter(VersionedRow held, Cells written, Cells after) {
        long weight = weightOf(written);
        for (RowVersion version : held.versions()) {
            List<Cell> kept =
                    Cells.decode(version.value().orElseThrow()).all().stream()
                            .filter(after::contains)
                            .toList();
            if (!kept.isEmpty()) weight += VERSION_BYTES + sizeOf(Cells.of(kept));
        }
        return weight;
    }

    private long liveVersions(@Nullable VersionedRow held) {
        return held == null
                ? 0
                : held.versions().stream()
                        .map(RowVersion::expiry)
                        .filter(expiry ->
                                expiry.equals(HybridTime.ZERO)
                                        || expiry.isAfter(state.now.hybrid()))
                        .count();
    }

    /// The write with a tombstone for each expired value of its overweight rows. That has the
    /// value's timestamp, so it hides nothing else, and frees the space at once.
    CellWrite withExpiredDeleted(CellWrite write, Function<Bytes, @Nullable VersionedRow> rowOf) {
        Map<Bytes, Cells> rows = new LinkedHashMap<>(write.rows());
        rows.replaceAll((key, cells) -> {
            VersionedRow held = rowOf.apply(key);
            return held == null || held.weight() + weightOf(cells) <= maxLiveBytes
                    ? cells
                    : cells.merge(tombstones(CellRows.cellsOf(held), cells));
        });
        return new CellWrite(rows, write.room());
    }

    /// They are purged with the rest of their write. If that stays, they must be far lighter than
    /// the values.
    private Cells tombstones(Cells held, Cells written) {
        boolean stays = !written.live(Long.MAX_VALUE).isEmpty();
        List<Cell> tombstones = new ArrayList<>();
        int bytes = 0;
        for (Cell cell : held.all()) {
            int size = CELL_BYTES + cell.element().length();
            boolean saves =
                    stays
                            ? cell.value().length() >= 16 * size
                            : cell.value().length() + VERSION_BYTES >= 2 * size;
            if (!cell.expires() || cell.isLive(nowSeconds()) || !saves) continue;
            bytes += size;
            if (bytes > MAX_TOMBSTONE_BYTES) break;
            tombstones.add(Cell.tombstone(cell.column(), cell.element(), cell.timestamp()));
        }
        return Cells.of(tombstones);
    }

    private void promise(Bytes key, Cells cells) {
        promises.add(
                new Promise(
                        key.compact(),
                        cells.encode().hashCode(),
                        VERSION_BYTES + sizeOf(cells),
                        state.nanos() + PROMISE_TIME.toNanos()));
        if (promises.size() > MAX_PROMISES) promises.removeFirst();
    }

    private void forgetPromise(Bytes key, int cellsHash) {
        promises.removeIf(each -> each.cellsHash == cellsHash && each.key.equals(key));
    }

    private static int weightOf(Cells written) {
        int bytes = VERSION_BYTES;
        for (Cell cell : written.all())
            bytes += CELL_BYTES + cell.element().length() + cell.value().length();
        return bytes;
    }

    private static int sizeOf(Cells cells) {
        return cells.encode().length();
    }

    private long nowSeconds() {
        return state.now.wall().millis() / 1000;
    }

    private static Refusal full(String why) {
        return new Refusal(ErrorCode.VALUE_FULL, why);
    }
}
