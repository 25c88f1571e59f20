package io.capstan.node.dispatch;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.node.catalog.Catalog;
import io.capstan.storage.shard.ShardStore;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads the catalog from the local replica of the system group: all of it when the replica's state
/// is new, then key by key as commands change it.
final class SystemTableReader {
    private final Catalog catalog;

    SystemTableReader(Catalog catalog) {
        this.catalog = catalog;
    }

    /// Reads all rows. A table without rows has not been written yet and is ignored.
    void load(ShardStore system) {
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        Bytes after = Bytes.EMPTY;
        do {
            Query page = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, after);
            if (!(system.read(page) instanceof Outcome.Done done)
                    || !(done.result() instanceof Result.Rows found)) return;
            for (Row row : found.rows()) rows.put(row.key(), row.value());
            after = found.continuation();
        } while (!after.isEmpty());
        if (!rows.isEmpty()) catalog.replaceAll(rows, system.appliedIndex());
    }

    /// A command was applied: reads the rows that it names again. (A repeated command changes
    /// nothing, so its mutations alone prove nothing.)
    void applied(ShardStore system, Command command) {
        List<Mutation> mutations = command.writes();
        for (Mutation mutation : mutations) reload(system, mutation.key());
    }

    private void reload(ShardStore system, Bytes key) {
        Query get = new Query.Get(List.of(key));
        if (system.read(get) instanceof Outcome.Done done
                && done.result() instanceof Result.Rows found) {
            Optional<Bytes> value = found.rows().stream().map(Row::value).findFirst();
            catalog.update(key, value, system.appliedIndex());
        }
    }
}
