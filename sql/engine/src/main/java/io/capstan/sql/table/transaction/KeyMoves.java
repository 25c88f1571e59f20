package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableDefinition;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Tells a row that was updated from one that has taken over the primary key of another.
///
/// Example: a statement finds row 20 and waits for its lock. The holder changes that key to 15 and
/// inserts another row 20. The statement would take the new row for an update of the old one, and
/// miss row 15. So whoever moves a row away from a key also writes the key's marker row. A
/// statement that finds a changed row starts again if that marker has changed since its snapshot.
///
/// Keys share markers, so that their number is fixed. A false alarm costs only a restart.
record KeyMoves(SqlTransaction transaction, TableDefinition table) {
    private static final int MARKERS = 1024;

    void record(Bytes key) {
        transaction
                .store()
                .put(keyspace(), marker(key), Bytes.ofLong(transaction.database().unixMicros()));
    }

    /// For keys that the statement has locked.
    boolean anySinceSnapshot(List<Bytes> keys) {
        if (mayBeOutOfReach()
                || (KeyspaceNames.isDirectory(keyspace()) && transaction.local().takesRestart()))
            return true;
        List<Bytes> markers = keys.stream().map(KeyMoves::marker).distinct().toList();
        List<@Nullable Bytes> newest =
                transaction
                        .database()
                        .computeSeparately(separate -> separate.getAll(keyspace(), markers));
        return newest.stream().anyMatch(Objects::nonNull)
                && !newest.equals(
                        transaction
                                .verifier()
                                .read(table, store -> store.getAll(keyspace(), markers)));
    }

    /// Tells later statements whether one of these keys may have moved since the present snapshot.
    Predicate<Bytes> watch(List<Bytes> keys) {
        if (mayBeOutOfReach()) return _ -> true;
        List<Bytes> markers = keys.stream().map(KeyMoves::marker).distinct().toList();
        List<@Nullable Bytes> before =
                transaction.verifier().read(table, store -> store.getAll(keyspace(), markers));
        return key -> {
            Bytes newest =
                    transaction
                            .database()
                            .computeSeparately(
                                    separate -> separate.getAll(keyspace(), List.of(marker(key))))
                            .getFirst();
            return newest != null && !newest.equals(before.get(markers.indexOf(marker(key))));
        };
    }

    boolean isMarked(Bytes key) {
        return mayBeOutOfReach()
                || transaction
                        .database()
                        .computeSeparately(
                                separate -> separate.get(keyspace(), marker(key)) != null);
    }

    private String keyspace() {
        return table.storage().keyspace().name();
    }

    /// The markers of a directory table lie in its first shard, which may be in another region.
    private boolean mayBeOutOfReach() {
        return KeyspaceNames.isDirectory(keyspace()) && transaction.database().isCutOff();
    }

    private static Bytes marker(Bytes key) {
        var hash = new CRC32C();
        key.addTo(hash);
        return StorageKeys.keyMoves((int) (hash.getValue() % MARKERS));
    }
}
