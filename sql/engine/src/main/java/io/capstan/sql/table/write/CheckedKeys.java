package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.table.transaction.RowStore;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The values of a row in its deferrable keys and exclusion constraints. Their indexes take
/// duplicates, so only the constraint's own check tells whether another row has taken them.
///
/// Each is stored as the storage id of its index, the key of its row, and the values.
public record CheckedKeys(WritableTable table, WriteContext context) {
    /// Those that the row did not have before.
    public List<Bytes> addedBy(RowChange change) {
        List<Bytes> keys = of(change.after());
        keys.removeAll(of(change.before()));
        return keys;
    }

    private List<Bytes> of(@Nullable Object @Nullable [] row) {
        List<Bytes> keys = new ArrayList<>();
        if (row == null) return keys;
        Execution execution = table.start(context);
        for (BoundIndex index : table.indexes()) {
            IndexDefinition definition = index.definition();
            if (!(definition.isDeferrable() || definition.isExclusion())
                    || !index.includes(execution, row)) continue;
            @Nullable Object[] values = index.values(execution, row);
            if (!DeferrableKeys.mustBeUnique(definition, values)) continue;
            var out = new WireWriter().i32(definition.storageId()).bytes(table.stored().keyOf(row));
            for (int i = 0; i < values.length; i++)
                ValueEncoding.write(out, index.types().get(i), values[i]);
            keys.add(out.take());
        }
        return keys;
    }

    /// Whether another row conflicts with this result of [#addedBy].
    public boolean isTaken(Bytes key) {
        var in = new WireReader(key);
        int storageId = in.i32();
        Bytes rowKey = in.bytes();
        for (BoundIndex index : table.indexes()) {
            if (index.definition().storageId() != storageId) continue;
            @Nullable Object[] values = new Object[index.types().size()];
            for (int i = 0; i < values.length; i++)
                values[i] = ValueEncoding.read(in, index.types().get(i));
            return isTaken(index, rowKey, values);
        }
        return false;
    }

    private boolean isTaken(BoundIndex index, Bytes rowKey, @Nullable Object[] values) {
        IndexDefinition definition = index.definition();
        if (definition.isExclusion())
            return !TableLink.hasNull(values)
                    && ExclusionChecks.of(table.definition(), definition, context)
                            .hasConflict(
                                    new Exclusion.Member(
                                            rowKey, index.format().key(values), values));
        var link = new TableLink(context.names().catalog(), table.definition(), definition);
        RowStore rows = context.transaction().rows(table.definition());
        return DeferrableKeys.owners(link, values, rows::scan, context).stream()
                .anyMatch(owner -> !owner.equals(rowKey));
    }
}
