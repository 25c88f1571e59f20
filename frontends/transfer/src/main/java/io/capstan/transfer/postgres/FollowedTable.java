package io.capstan.transfer.postgres;

import io.capstan.transfer.postgres.WalMessage.Relation;
import io.capstan.transfer.postgres.WalMessage.Tuple;
import java.util.List;

/// A copied table while the source's changes are applied to it.
final class FollowedTable {
    private final SourceTable table;
    private final long copiedAt;
    private final Session target;
    private PendingChanges pending;

    /// For each of the table's columns, its index in the source's messages.
    private List<Integer> layout = List.of();

    FollowedTable(SourceTable table, long copiedAt, Session target) {
        this.table = table;
        this.copiedAt = copiedAt;
        this.target = target;
        pending = PendingChanges.of(table);
    }

    boolean copyLacks(long commitPosition) {
        return commitPosition >= copiedAt;
    }

    /// Ignores further columns: either the [SchemaDigest] shows them, or they are gone again.
    void describe(Relation relation, SourceDatabase source) {
        List<String> names = table.columns().stream().map(SourceTable.Column::name).toList();
        List<String> identity =
                table.key().isEmpty() ? names : table.key().stream().map(names::get).toList();
        if (!relation.columns().containsAll(names) || !relation.identity().containsAll(identity)) {
            source.checkSchema();
            throw new MigrationFailure(
                    "the source's schema has changed: table "
                            + table.name()
                            + " was written with other columns or another replica identity. "
                            + Migration.START_AGAIN);
        }
        layout = names.stream().map(relation.columns()::indexOf).toList();
    }

    void insert(Tuple row) {
        pending.insert(row.select(layout));
    }

    void update(Tuple before, Tuple after) {
        pending.update(before.select(layout), after.select(layout));
        if (pending.isFull()) write();
    }

    void delete(Tuple before) {
        pending.delete(before.select(layout));
    }

    void truncate() {
        pending = PendingChanges.of(table);
        target.execute(
                (table.mayRefuseTruncate() ? "DELETE FROM ONLY " : "TRUNCATE ONLY ")
                        + table.sqlName());
    }

    void write() {
        try {
            pending.write(target);
        } catch (MigrationFailure e) {
            throw e.about("table " + table.name());
        }
        pending = PendingChanges.of(table);
    }
}
