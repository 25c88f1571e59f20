package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.net.TablesById;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.request.AdminOperation.RenameTables;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.serving.job.StoredJobs;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.PinnedKeyspace;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A keyspace by the id of its table, which is never reused.
record PinnedTable(CapstanClient client, Keyspaces keyspaces, Table table)
        implements PinnedKeyspace {
    static Optional<PinnedKeyspace> find(CapstanClient client, Keyspaces keyspaces, String name) {
        return keyspaces.call(() -> {
            List<TableEntry> all = client.tables();
            keyspaces.forgetUnlessIn(all);
            if (all.stream().noneMatch(table -> table.name().equals(name))) return Optional.empty();
            return Optional.of(new PinnedTable(client, keyspaces, client.table(name)));
        });
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return keyspaces
                .call(() -> table.get(key, ReadOptions.at(Consistency.LINEARIZABLE)))
                .map(Row::value)
                .orElse(null);
    }

    @Override
    public void delete(Bytes key) {
        keyspaces.run(() -> table.delete(key));
    }

    @Override
    public boolean isFollowedFromBefore(String keyspace, Bytes key) {
        HybridTime now = HybridTime.ofMillis(client.runtime().wallMillis());
        return keyspaces.call(() ->
                new StoredJobs(client)
                        .all().stream()
                                .map(job -> job.heldSince(table.name(), now))
                                .reduce(HybridTime::min)
                                .flatMap(since ->
                                        client.table(keyspace)
                                                .get(key, ReadOptions.at(Consistency.LINEARIZABLE))
                                                .filter(row -> row.version().isAfter(since)))
                                .isPresent());
    }

    @Override
    public void drop() {
        keyspaces.run(() -> new TablesById(client).drop(table.entry()));
        keyspaces.forget();
    }

    @Override
    public Optional<String> presentName() {
        return keyspaces.call(client::tables).stream()
                .filter(each -> each.id().equals(table.id()))
                .map(TableEntry::name)
                .findFirst();
    }

    @Override
    public void requireRenamable() {
        if (!keyspaces.call(new TablesById(client)::isSupported))
            throw new KvException(
                    KvException.Kind.UNSUPPORTED,
                    "renaming a database needs cluster version "
                            + Feature.TABLES_BY_ID.since()
                            + "; upgrade all nodes, then run: capstan upgrade finish");
        if (keyspaces.call(this::family).size() > RenameTables.MAX_TABLES)
            throw new KvException(
                    KvException.Kind.TOO_LARGE,
                    "a database with more than "
                            + (RenameTables.MAX_TABLES - 1)
                            + " tables of their own policy cannot be renamed; restore a backup"
                            + " under the new name");
    }

    @Override
    public boolean rename(String newName) {
        try {
            return keyspaces.call(() -> renameFamily(newName));
        } finally {
            keyspaces.forget();
        }
    }

    private boolean renameFamily(String newName) {
        List<TableEntry> family = family();
        if (family.stream().noneMatch(each -> each.id().equals(table.id()))) return true;
        try {
            new TablesById(client)
                    .rename(family.stream().map(each -> renamed(each, newName)).toList());
            return true;
        } catch (CapstanException failure) {
            ErrorCode code = failure.code().orElseThrow(() -> failure);
            if (code == ErrorCode.TABLE_EXISTS) return false;
            // Somebody else was faster, or a cleaner has dropped one of the other tables.
            if (code == ErrorCode.UNKNOWN_TABLE && !family().equals(family))
                return renameFamily(newName);
            throw failure;
        }
    }

    private RenameTables.Table renamed(TableEntry each, String newName) {
        String suffix = each.name().substring(table.name().length());
        return new RenameTables.Table(each.id(), each.name(), newName + suffix);
    }

    private List<TableEntry> family() {
        String name = table.name();
        return client.tables().stream()
                .filter(each -> each.name().equals(name) || each.name().startsWith(name + "."))
                .toList();
    }
}
