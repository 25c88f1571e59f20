package io.capstan.kernel.cell;

import io.capstan.core.Internal;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import java.util.List;

/// Upper bounds of a row's [VersionedRow#weight]: of all its versions, and of those with values,
/// whether these have expired or not.
@Internal
public record RowWeight(long allBytes, long valueBytes) {
    public static final RowWeight NONE = new RowWeight(0, 0);

    public static RowWeight of(VersionedRow row) {
        List<RowVersion> withValues =
                row.versions().stream()
                        .filter(version -> !version.expiry().equals(version.coordinatorTime()))
                        .toList();
        return new RowWeight(
                row.weight(),
                withValues.isEmpty() ? 0 : new VersionedRow(row.key(), withValues).weight());
    }

    public RowWeight plus(RowWeight other) {
        return new RowWeight(allBytes + other.allBytes, valueBytes + other.valueBytes);
    }

    public boolean hasDeletions() {
        return allBytes > valueBytes;
    }
}
