package io.capstan.sql.table.write;

import io.capstan.sql.binder.RowScope;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.partition.PartitionKeys;
import io.capstan.sql.partition.PartitionMap;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.CatalogNamespace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rule that a partition holds only rows that every table above it would send there.
final class PartitionConstraint {
    private record Level(PartitionKeys keys, PartitionMap map, int childOid) {}

    private final List<Level> levels = new ArrayList<>();

    /// `scope` has the columns of `table`.
    PartitionConstraint(CatalogNamespace names, TableDefinition table, RowScope scope) {
        int childOid = table.oid();
        for (TableDefinition above : names.catalog().ancestors(table)) {
            levels.add(
                    new Level(PartitionKeys.bind(above, scope), names.partitions(above), childOid));
            childOid = above.oid();
        }
    }

    boolean holds(@Nullable Object[] row, Execution execution) {
        for (int i = 0; i < levels.size(); i++) {
            Level level = levels.get(i);
            int found = level.map().find(level.keys().of(row, execution));
            if (found < 0 || level.map().partitions().get(found).oid() != level.childOid())
                return false;
        }
        return true;
    }
}
