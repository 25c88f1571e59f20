package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvStaging;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The writes of the running statement to one keyspace that it has staged, and does not see.
public final class HiddenWrites {
    private final SqlTransaction transaction;
    private final KvStaging staging;
    private final TableDefinition table;
    private final String keyspace;

    HiddenWrites(SqlTransaction transaction, KvStaging staging, TableDefinition table) {
        this.table = table;
        this.transaction = transaction;
        this.staging = staging;
        this.keyspace = table.storage().keyspace().name();
    }

    /// See [KvStaging#thresholdRows].
    public int thresholdRows() {
        return staging.thresholdRows();
    }

    /// Returns false if the store cannot stage.
    public boolean add(Map<Bytes, @Nullable Bytes> values) {
        if (!values.isEmpty())
            transaction.protection().dependOnKey(table, values.keySet().iterator().next());
        return transaction.verifier().stage(() -> staging.stageHidden(keyspace, values));
    }

    /// The writes of those keys that have one.
    public Map<Bytes, @Nullable Bytes> of(List<Bytes> keys) {
        return staging.hiddenWrites(keyspace, keys);
    }

    /// Ends the statement's writing, in all keyspaces.
    public void show() {
        staging.showHidden();
    }
}
