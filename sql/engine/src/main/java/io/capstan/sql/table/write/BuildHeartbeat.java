package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The time in a [BuildRecord] at which a session was last seen running the build. A session that
/// stops the build removes it. So if it stands still, the session has died, and a node continues.
///
/// It only chooses who works: two sessions may run one build, so a wrong clock does no harm.
public final class BuildHeartbeat {
    /// A session waits no longer without a heartbeat, except for a lock or its own task.
    static final long INTERVAL_MICROS = 10_000_000;

    /// After this time without one, a build counts as abandoned.
    public static final Duration MAX_SILENCE = Duration.ofMinutes(1);

    private static final long STOP_TIMEOUT_MILLIS = 1_000;

    private final Database database;
    private final Bytes key;
    private long nextMicros;

    public BuildHeartbeat(Database database, int storageId) {
        this.database = database;
        key = StorageKeys.indexBuild(storageId);
    }

    /// The storage ids of the builds that have one.
    public static List<Integer> running(Database database) {
        KvScan records =
                KvScan.ofPrefix(
                        database.keyspace(), StorageKeys.INDEX_BUILDS, KvCursor.MAX_PAGE_ROWS);
        List<Integer> storageIds = new ArrayList<>();
        for (KvPage.Entry row :
                database.computeSeparately(
                        reader -> new KvCursor(reader::scan, records).nextPage()))
            if (BuildRecord.decode(row.value()).heardMicros() != 0)
                storageIds.add(row.key().intAt(StorageKeys.INDEX_BUILDS.length()));
        return storageIds;
    }

    /// For a session that waits between two steps.
    public void beatIfDue() {
        long now = database.unixMicros();
        if (now < nextMicros) return;
        nextMicros = now + INTERVAL_MICROS;
        var _ = database.computeSeparately(separate -> replace(separate, Long.MAX_VALUE, now));
    }

    /// Also for a cancelled statement. If it fails, a node continues the build.
    public void stop() {
        var _ =
                database.trySeparately(
                        STOP_TIMEOUT_MILLIS,
                        separate -> {
                            var _ = replace(separate, Long.MAX_VALUE, 0);
                        });
    }

    /// Of several nodes that find the build abandoned, one gets the oid of the index that its
    /// statement has named. The others get 0.
    public int claimAfter(Duration silence) {
        long now = database.unixMicros();
        return database.computeSeparately(
                separate -> replace(separate, now - silence.toMillis() * 1_000, now));
    }

    /// Replaces one from before `beforeMicros`. Returns the record's index if it has, and else 0.
    private int replace(KvTransaction transaction, long beforeMicros, long heardMicros) {
        Bytes stored = transaction.lock(database.keyspace(), key, KvTransaction.LockMode.EXCLUSIVE);
        BuildRecord record = stored == null ? null : BuildRecord.decode(stored);
        if (record == null || record.heardMicros() == 0 || record.heardMicros() >= beforeMicros)
            return 0;
        transaction.put(database.keyspace(), key, record.heardAt(heardMicros).encode());
        return record.forOid();
    }
}
