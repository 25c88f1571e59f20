package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Counters are collections with one total for each start of each replica. A replica adds an
/// increment to its own total, which then travels like any value.
///
/// A put with increments names its coordinator in its context, and no other replica accepts it. So
/// all attempts of a request meet at one place, which counts the first.
@Internal
public final class Increments {
    /// No context of a read or of a CRDT begins with it.
    private static final Bytes MARKER = Bytes.wrap(new byte[] {(byte) 0xC2});

    private Increments() {}

    public static Bytes context(ReplicaId coordinator) {
        return MARKER.concat(Bytes.ofLong(coordinator.value()));
    }

    public static boolean areIn(Cells cells) {
        for (Cell cell : cells.all()) if (cell.kind() == Cell.Kind.INCREMENT) return true;
        return false;
    }

    /// `written` with totals in place of increments. `held`: the coordinator's row; `element`: the
    /// name of its totals. A request that `isRepeated` adds nothing, but sends the totals again.
    public static Cells resolve(Cells written, Cells held, Bytes element, boolean isRepeated) {
        List<Cell> resolved = new ArrayList<>();
        for (Cell cell : written.all())
            resolved.add(
                    cell.kind() == Cell.Kind.INCREMENT
                            ? total(cell, held.find(cell.column(), element), element, isRepeated)
                            : cell);
        return Cells.of(resolved);
    }

    private static Cell total(
            Cell increment, @Nullable Cell before, Bytes element, boolean isRepeated) {
        Bytes sum = isRepeated ? Bytes.ofLong(0) : increment.value();
        long timestamp = increment.timestamp();
        if (before != null) {
            sum = Amounts.add(before.value(), sum);
            timestamp = Math.max(timestamp, before.timestamp() + 1);
        }
        return Cell.value(increment.column(), element, sum, timestamp);
    }
}
