package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;

/// The layout of a keyspace. Every key starts with a storage id of four bytes, which names the rows
/// of one table or the entries of one index. Storage id 0 holds the engine's own rows.
public final class StorageKeys {
    public static final int PREFIX_BYTES = Integer.BYTES;

    public static final Bytes CATALOG_VERSION = internal('v');
    public static final Bytes CATALOG_ENTRIES = internal('e');
    public static final Bytes CATALOG_HISTORY = internal('f');
    public static final Bytes NEXT_ID = internal('i');
    public static final Bytes BATCHES = internal('q');
    public static final Bytes BATCH_RUNS = internal('B');
    public static final Bytes GARBAGE = internal('g');
    public static final Bytes INDEX_BUILDS = internal('I');
    public static final Bytes TRANSACTION_NUMBER = internal('y');

    /// The catalog's version after the latest restore, if the database had or got sides then.
    public static final Bytes LAST_RESTORE = internal('Z');

    /// With the slot of a side: how many of its tentative transactions are applied or held.
    public static final Bytes REPLAY_POSITIONS = tentative('p');

    /// With an id and the number of a piece: a tentative transaction that is held.
    public static final Bytes HELD_TRANSACTIONS = tentative('h');

    /// The last id of a held transaction, and how many there are.
    public static final Bytes HELD_TOTALS = tentative('t');

    /// The key of the head in the journal of a side.
    public static final Bytes JOURNAL_HEAD = Bytes.utf8("h");

    /// See [CatalogLock]. Is only locked, never written.
    public static final Bytes SCHEMA_GATE = tableLock(0, 0);

    /// See [CatalogLock].
    public static final Bytes MERGEABLE_VERSIONS = internal('j');

    /// Changes when a conversion has stopped the batches of a table; see `TableSwitch`.
    public static final Bytes BATCH_GUARD = internal('b');

    public static final Bytes SETTINGS = internal('p');
    public static final Bytes STATISTICS_SUMMARIES = internal('a');
    public static final Bytes COLUMN_STATISTICS = internal('d');
    public static final Bytes TABLE_VERSIONS = internal('t');
    static final Bytes COPY_LISTS = internal('x');
    private static final Bytes SEQUENCE_COUNTERS = internal('s');

    /// The catalog's version at the first claim since the database was created or restored. All
    /// cleaners share it, so they do not stop each other.
    public static final Bytes CLEANER_EPOCH = prefix(0).concat(Bytes.utf8("c"));

    /// With the suffix of a keyspace that a restore has left unused: until when it stays, so that
    /// the restore can be undone.
    public static final Bytes RETIRED = prefix(0).concat(Bytes.utf8("r"));

    /// No other storage id has this bit.
    private static final int CHUNK_BIT = 1 << 30;

    private StorageKeys() {}

    /// The storage id of the [chunks][ChunkedValue] of the rows with this one.
    public static int chunksOf(int storageId) {
        return storageId | CHUNK_BIT;
    }

    /// The reverse of [#chunksOf]; any other id stays as it is.
    public static int ownerOf(int storageId) {
        return storageId & ~CHUNK_BIT;
    }

    public static Bytes retired(String keyspace) {
        return RETIRED.concat(Bytes.utf8(KeyspaceNames.suffix(keyspace)));
    }

    public static Bytes prefix(int storageId) {
        return new WireWriter(PREFIX_BYTES).i32(storageId).take();
    }

    public static KeyRange range(int storageId) {
        return new KeyRange(prefix(storageId), prefix(storageId + 1));
    }

    /// The owner and the progress of the build of the index with this storage.
    public static Bytes indexBuild(int storageId) {
        return INDEX_BUILDS.concat(prefix(storageId));
    }

    public static Bytes catalogEntry(int oid) {
        return CATALOG_ENTRIES.concat(prefix(oid));
    }

    /// Its value is the name of the keyspace that holds the rows to remove.
    public static Bytes garbage(int storageId) {
        return GARBAGE.concat(prefix(storageId));
    }

    /// Unlike the other internal rows, this one is in the table's own keyspace, so that a commit
    /// need not involve the catalog's shard.
    static Bytes tableVersion(int oid) {
        return TABLE_VERSIONS.concat(prefix(oid));
    }

    /// See [KeyMoves]. It is in the keyspace of the rows.
    public static Bytes keyMoves(int number) {
        return internal('m').concat(prefix(number));
    }

    /// Guards the commit of a conversion from this keyspace; see `TableSwitch`.
    public static Bytes conversion(String keyspace) {
        return BATCH_GUARD.concat(Bytes.utf8(KeyspaceNames.suffix(keyspace)));
    }

    public static Bytes sequenceCounter(int counterId) {
        return SEQUENCE_COUNTERS.concat(prefix(counterId));
    }

    /// Is only locked, never written.
    public static Bytes advisoryLock(Bytes name) {
        return internal('l').concat(name);
    }

    /// One of the keys that make up a table lock. Is only locked, never written.
    public static Bytes tableLock(int oid, int number) {
        return new WireWriter(2 * (Integer.BYTES + 1)).i32(0).u8('k').i32(oid).u8(number).take();
    }

    /// Is only locked, by who gives an object this name.
    public static Bytes nameLock(String name) {
        return SCHEMA_GATE.concat(Bytes.utf8(name));
    }

    /// Is only locked, by an ordered write of this row of an available table.
    public static Bytes orderedRow(Bytes rowKey) {
        return internal('R').concat(Bytes.ofLong(KeyHash.of(rowKey)));
    }

    /// It is in the keyspace of the available table that has the foreign key.
    public static Bytes parentMarks(int foreignKeyOid) {
        return internal('P').concat(prefix(foreignKeyOid));
    }

    public static Bytes advisoryOwner(Bytes name) {
        return internal('o').concat(name);
    }

    /// The letter of one of the engine's own rows; 0 for a row or entry of a table.
    public static char kindOf(Bytes key) {
        return key.length() > PREFIX_BYTES && key.intAt(0) == 0 ? (char) key.at(PREFIX_BYTES) : 0;
    }

    /// The storage id is the oid of `capstan_tentative`. Backups treat it like that of a table.
    private static Bytes tentative(char kind) {
        return new WireWriter(PREFIX_BYTES + 1).i32(12_952).u8(kind).take();
    }

    private static Bytes internal(char kind) {
        return new WireWriter(PREFIX_BYTES + 1).i32(0).u8(kind).take();
    }
}
