package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.NumberRanges;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.wire.MutationCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvStore;

/// The keys of the store under which one transaction has staged its rows. After the section come
/// the transaction, a letter, and then the same as in the key of a version, with the number of the
/// write in place of its time. So the latest write of a row comes first.
///
/// | letter | value |
/// | --- | --- |
/// | `w` | a write, without its key |
/// | `r` | none: the key was read |
final class StagedRows {
    /// After passing so many writes of a row, a seek is cheaper than further steps.
    private static final int WALK = 8;

    private final Bytes section;
    private final Bytes transaction;

    /// Both are as long as a section, and stand in for one in [StoreKeys].
    private final Bytes writes;

    private final Bytes reads;

    StagedRows(Bytes section, TransactionId id) {
        this.section = section;
        transaction = StoreKeys.transaction(id);
        writes = transaction.concat(Bytes.utf8("w"));
        reads = transaction.concat(Bytes.utf8("r"));
    }

    void addWrite(RecordSection records, Bytes routingKey, long number, Mutation write) {
        Mutation withoutKey =
                switch (write) {
                    case Mutation.Put put ->
                            new Mutation.Put(Bytes.EMPTY, put.value(), Bytes.EMPTY, put.expiry());
                    case Mutation.Delete _ -> new Mutation.Delete(Bytes.EMPTY);
                };
        WireWriter out = new WireWriter(ReadWriteSet.bytes(withoutKey) + 16);
        MutationCodec.INSTANCE.write(withoutKey, out);
        records.put(StoreKeys.version(writes, routingKey, new HybridTime(number)), out.take());
    }

    void addRead(RecordSection records, Bytes routingKey) {
        records.put(StoreKeys.firstVersion(reads, routingKey), Bytes.EMPTY);
    }

    void deleteAll(RecordSection records) {
        records.deleteWithPrefix(transaction);
    }

    boolean hasRead(KvStore.View store, Bytes routingKey) {
        return store.get(section.concat(StoreKeys.firstVersion(reads, routingKey))).isPresent();
    }

    /// Whether there is a write of the row, undone or not.
    boolean hasWrite(KvStore.View store, Bytes routingKey) {
        try (Writes all = writesOf(store, routingKey, NumberRanges.NONE)) {
            return all.next();
        }
    }

    boolean hasWriteIn(KvStore.View store, KeyRange routingKeys) {
        try (Writes all = writes(store, routingKeys, NumberRanges.NONE)) {
            return all.next();
        }
    }

    Writes writes(KvStore.View store, KeyRange routingKeys, NumberRanges excluded) {
        VersionSpan span = new VersionSpan(writes, routingKeys);
        Bytes until = section.concat(span.until());
        return new Writes(store, store.scan(section.concat(span.from()), until), until, excluded);
    }

    Writes writesOf(KvStore.View store, Bytes routingKey, NumberRanges excluded) {
        Bytes from = section.concat(StoreKeys.version(writes, routingKey, HybridTime.MAX));
        Bytes until = section.concat(StoreKeys.afterVersions(writes, routingKey));
        return new Writes(store, store.scanVersions(from, until), until, excluded);
    }

    /// Walks over the written rows, and gives the latest write of each that is not excluded.
    final class Writes implements AutoCloseable {
        private final KvStore.View store;
        private final Bytes until;
        private final NumberRanges excluded;
        private KvStore.Cursor cursor;

        /// The key of the present write, without the section.
        private Bytes key = Bytes.EMPTY;

        private boolean counts;

        /// The cursor is on the first write of the next row already.
        private boolean isAhead;

        private boolean isAtEnd;

        private Writes(
                KvStore.View store, KvStore.Cursor cursor, Bytes until, NumberRanges excluded) {
            this.store = store;
            this.until = until;
            this.excluded = excluded;
            this.cursor = cursor;
        }

        /// Moves to the next row, also if all its writes are excluded; false at the end.
        boolean next() {
            if (!isAhead && !skipRow()) return false;
            key = present();
            counts = true;
            isAhead = false;
            while (excluded.contains(StoreKeys.stamp(key).value())) {
                isAtEnd = !cursor.next();
                isAhead = !isAtEnd && !StoreKeys.sameRow(present(), key);
                counts = !isAtEnd && !isAhead;
                if (!counts) break;
                key = present();
            }
            return true;
        }

        private boolean skipRow() {
            for (int walked = 1; !isAtEnd; walked++) {
                isAtEnd = !cursor.next();
                if (!isAtEnd && (key.isEmpty() || !StoreKeys.sameRow(present(), key))) return true;
                if (walked == WALK) {
                    cursor.close();
                    cursor =
                            store.scan(
                                    section.concat(StoreKeys.afterVersions(writes, routingKey())),
                                    until);
                }
            }
            return false;
        }

        private Bytes present() {
            Bytes stored = cursor.key();
            return stored.slice(section.length(), stored.length());
        }

        Bytes routingKey() {
            return StoreKeys.routingKey(key);
        }

        /// Whether the row has a write that is not excluded.
        boolean counts() {
            return counts;
        }

        /// The write that [#counts], with an empty key.
        Mutation write() {
            return MutationCodec.INSTANCE.read(new WireReader(cursor.value()));
        }

        /// The stored form of the version that it makes in a commit at this time.
        Bytes version(HybridTime time) {
            return write() instanceof Mutation.Put put
                    ? PointInTimeView.present(
                            new Row(
                                    Bytes.EMPTY,
                                    put.value(),
                                    time,
                                    Bytes.EMPTY,
                                    put.expiry().resolve(time)))
                    : PointInTimeView.deleted();
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
