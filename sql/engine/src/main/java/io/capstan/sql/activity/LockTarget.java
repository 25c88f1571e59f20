package io.capstan.sql.activity;

import io.capstan.core.Bytes;
import io.capstan.sql.activity.SessionReport.Wait;
import io.capstan.sql.layout.StorageKeys;

/// What a locked key stands for in SQL. [StorageKeys] has the layout.
public sealed interface LockTarget {
    /// Rows or index entries. A key-value table has the storage id 0.
    record Rows(int storageId) implements LockTarget {}

    /// A table as a whole: its version row, or one of the keys that make up its table locks.
    record Table(int oid) implements LockTarget {}

    /// PostgreSQL's columns for the one `int8` (`form` 1) or the two `int4` (2) that name the lock.
    record Advisory(int high, int low, int form) implements LockTarget {}

    /// The right to change the database's schema.
    record Catalog() implements LockTarget {}

    /// Another of the engine's own rows, such as the counter of a sequence.
    record Internal() implements LockTarget {}

    /// Reads [LockGroup#target].
    static LockTarget of(Bytes target) {
        if (target.isEmpty()) return new Rows(0);
        if (target.length() == StorageKeys.PREFIX_BYTES) return new Rows(target.intAt(0));
        if (target.equals(StorageKeys.CATALOG_VERSION)
                || target.startsWith(StorageKeys.SCHEMA_GATE)) return new Catalog();
        Bytes name = target.slice(StorageKeys.PREFIX_BYTES + 1, target.length());
        return switch (target.at(StorageKeys.PREFIX_BYTES)) {
            case 't', 'k' -> new Table(name.intAt(0));
            case 'l' ->
                    name.length() == Long.BYTES
                            ? new Advisory(name.intAt(0), name.intAt(Integer.BYTES), 1)
                            : new Advisory((int) name.longAt(0), (int) name.longAt(Long.BYTES), 2);
            default -> new Internal();
        };
    }

    default Wait waitFor() {
        return switch (this) {
            case Rows _, Internal _ -> Wait.ROW_LOCK;
            case Table _ -> Wait.RELATION_LOCK;
            case Advisory _ -> Wait.ADVISORY_LOCK;
            case Catalog _ -> Wait.CATALOG_LOCK;
        };
    }
}
