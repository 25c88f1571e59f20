package io.capstan.sqlstore;

import io.capstan.core.Bytes;
import io.capstan.core.locality.JournalName;
import io.capstan.core.request.FreeingPuts;
import io.capstan.core.request.Mutation;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.VersionCopy;

/// Declares those puts of one transaction that DROP, TRUNCATE and the removal of their rows need,
/// so that a full disk takes them.
///
/// Versions, fences and records of garbage always count. The engine's other rows count if the
/// transaction has given up a catalog entry or storage before.
///
/// So do the rows that only say how far a replay has come, since nothing else frees a journal, and
/// the count of the held transactions. A tentative commit also has other rows, and is refused.
final class DroppingWrites {
    private boolean hasDropped;

    void deleted(Bytes key) {
        hasDropped |= key.startsWith(StorageKeys.CATALOG_ENTRIES);
    }

    Mutation put(String keyspace, Bytes key, Bytes value) {
        var put = new Mutation.Put(key, value);
        if (tracksReplay(keyspace, key)) return FreeingPuts.declare(put);
        if (!key.startsWith(StoredCatalog.PREFIX) || !KeyspaceNames.belongsToSql(keyspace))
            return put;
        hasDropped |= key.startsWith(StorageKeys.GARBAGE);
        return hasDropped || isCounter(key) ? FreeingPuts.declare(put) : put;
    }

    private static boolean tracksReplay(String keyspace, Bytes key) {
        if (JournalName.isOne(keyspace)) return key.equals(StorageKeys.JOURNAL_HEAD);
        return (key.startsWith(StorageKeys.REPLAY_POSITIONS) || key.equals(StorageKeys.HELD_TOTALS))
                && KeyspaceNames.belongsToSql(keyspace);
    }

    private static boolean isCounter(Bytes key) {
        return VersionCopy.isOriginal(key)
                || key.equals(StorageKeys.NEXT_ID)
                || key.equals(StorageKeys.MERGEABLE_VERSIONS)
                || key.equals(StorageKeys.CATALOG_HISTORY)
                || key.equals(StorageKeys.CLEANER_EPOCH);
    }
}
