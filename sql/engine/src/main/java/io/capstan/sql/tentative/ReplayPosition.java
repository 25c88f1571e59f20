package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import org.jspecify.annotations.Nullable;

/// How many records of a side's latest episode are applied or held. It is a row of the database,
/// and changes in the same commit as a record's rows. So no record takes effect twice, however
/// often and by however many nodes the replay is begun.
///
/// @param hasEnded whether the episode can get no further record
public record ReplayPosition(long episode, long records, boolean hasEnded) {
    public static Bytes key(int slot) {
        return StorageKeys.REPLAY_POSITIONS.concat(StorageKeys.prefix(slot));
    }

    public static ReplayPosition decode(@Nullable Bytes row) {
        if (row == null) return new ReplayPosition(0, 0, true);
        var in = new WireReader(row);
        return new ReplayPosition(in.i64(), in.i64(), in.bool());
    }

    public Bytes encode() {
        return new WireWriter().i64(episode).i64(records).bool(hasEnded).take();
    }

    /// The number of the next record of an episode that is in use.
    public long nextOf(long other) {
        return other == episode ? records : 0;
    }

    /// Lets the latest episode's held transactions be settled.
    public static void end(Database database, int slot) {
        database.runSeparately(transaction -> {
            ReplayPosition position =
                    decode(
                            transaction.lock(
                                    database.keyspace(),
                                    key(slot),
                                    KvTransaction.LockMode.EXCLUSIVE));
            if (!position.hasEnded)
                transaction.put(
                        database.keyspace(),
                        key(slot),
                        new ReplayPosition(position.episode, position.records, true).encode());
        });
    }
}
