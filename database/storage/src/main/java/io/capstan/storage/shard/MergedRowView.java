package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.protocol.RowView;
import io.capstan.kernel.protocol.RowVisitor;
import java.util.List;
import java.util.Optional;

/// A view of merged rows at one time. Every live version is a row of its own, so a key with
/// siblings appears several times.
final class MergedRowView implements RowView {
    private final MergedRows rows;
    private final Partitioning partitioning;
    private final HybridTime now;

    MergedRowView(MergedRows rows, Partitioning partitioning, HybridTime now) {
        this.rows = rows;
        this.partitioning = partitioning;
        this.now = now;
    }

    @Override
    public Optional<Row> get(Bytes key) {
        return rows.row(partitioning.routingKey(key))
                .flatMap(row -> live(row).stream().findFirst());
    }

    @Override
    public void scan(Bytes after, RowVisitor visitor) {
        rows.scan(
                after,
                row -> {
                    for (Row each : live(row)) if (!visitor.row(each)) return false;
                    return true;
                });
    }

    private List<Row> live(VersionedRow row) {
        return row.versions().stream()
                .filter(version -> version.isLive(now))
                .map(version -> row(row.key(), version))
                .toList();
    }

    private static Row row(Bytes key, RowVersion version) {
        return new Row(key, version.value().orElseThrow(), version.visibleTimestamp());
    }
}
