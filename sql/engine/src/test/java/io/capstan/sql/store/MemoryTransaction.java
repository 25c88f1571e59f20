package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.TransactionResult.PartRead;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.store.MemoryKvDatabase.Address;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A transaction of a [MemoryKvDatabase]. Like a real one, it decides at the commit by comparing
/// versions, and uses locks only to wait.
final class MemoryTransaction implements KvTransaction {
    private record ScannedPage(KvScan scan, KvPage result) {}

    private final MemoryKvDatabase database;
    private final Isolation isolation;
    private final boolean readOnly;
    private final WaitLimit limit;
    private final Map<String, NavigableMap<Bytes, Optional<Bytes>>> writes = new TreeMap<>();
    private final Map<Address, Long> read = new LinkedHashMap<>();
    private final Map<Address, Long> locked = new LinkedHashMap<>();
    private final Map<Address, Optional<Bytes>> expected = new LinkedHashMap<>();
    private final List<ScannedPage> scanned = new ArrayList<>();
    private final List<ScannedPage> verified = new ArrayList<>();
    private final List<Runnable> undo = new ArrayList<>();
    private final Set<Address> expectedEarlier = new HashSet<>();
    private final Map<Address, Integer> lockRequests = new LinkedHashMap<>();
    private final Map<KvLocks.SharedKeys, MemoryTransaction> sharers = new LinkedHashMap<>();
    private long writtenBytes;
    private long chosenTime;
    private long snapshot;

    MemoryTransaction(
            MemoryKvDatabase database, Isolation isolation, boolean readOnly, WaitLimit limit) {
        this.database = database;
        this.isolation = isolation;
        this.readOnly = readOnly;
        this.limit = limit;
        this.snapshot = database.time;
    }

    @Override
    public void readBefore(long unixMillis) {
        synchronized (database) {
            var last = database.timeByUnixMillis.lowerEntry(unixMillis);
            snapshot = last == null ? 0 : last.getValue();
            chosenTime = HybridTime.ofMillis(unixMillis).previous().value();
        }
    }

    @Override
    public long exportSnapshot() {
        long time =
                chosenTime != 0
                        ? chosenTime
                        : HybridTime.ofMillis(System.currentTimeMillis()).value()
                                + (snapshot & 0xffff);
        database.exported.put(time, snapshot);
        return time;
    }

    @Override
    public void useSnapshot(long exported) {
        chosenTime = exported;
        snapshot = database.exported.getOrDefault(exported, 0L);
    }

    @Override
    public Optional<KvSnapshot> holdSnapshot() {
        long held = snapshot;
        return Optional.of(
                new KvSnapshot() {
                    @Override
                    public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
                        synchronized (database) {
                            database.roundTrips++;
                            List<@Nullable Bytes> values = new ArrayList<>();
                            for (Bytes key : keys) {
                                Bytes stored =
                                        database.read(new Address(keyspace, key), held).value();
                                values.add(
                                        writesTo(keyspace)
                                                .getOrDefault(key, Optional.ofNullable(stored))
                                                .orElse(null));
                            }
                            return values;
                        }
                    }

                    @Override
                    public void resume() {
                        snapshot = held;
                    }
                });
    }

    @Override
    public void beginStatement() {
        synchronized (database) {
            if (isolation == Isolation.READ_COMMITTED) snapshot = database.time;
        }
    }

    @Override
    public @Nullable Bytes get(String keyspace, Bytes key) {
        return getAll(keyspace, List.of(key)).getFirst();
    }

    @Override
    public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
        synchronized (database) {
            roundTrip(snapshot);
            List<@Nullable Bytes> values = new ArrayList<>();
            for (Bytes key : keys) values.add(value(new Address(keyspace, key), snapshot));
            database.rowsRead += keys.size();
            return values;
        }
    }

    @Override
    public List<@Nullable Bytes> getUnchecked(String keyspace, List<Bytes> keys, boolean newest) {
        synchronized (database) {
            database.roundTrips++;
            database.uncheckedReads += keys.size();
            List<@Nullable Bytes> values = new ArrayList<>();
            for (Bytes key : keys) {
                Bytes stored =
                        database.read(new Address(keyspace, key), newest ? database.time : snapshot)
                                .value();
                values.add(
                        writesTo(keyspace)
                                .getOrDefault(key, Optional.ofNullable(stored))
                                .orElse(null));
            }
            return values;
        }
    }

    @Override
    public void deleteUnchecked(String keyspace, Bytes key) {
        delete(keyspace, key);
    }

    @Override
    public KvPage scan(KvScan scan) {
        synchronized (database) {
            return page(database.shortened(scan), false);
        }
    }

    @Override
    public boolean scansAtShards(String keyspace) {
        return database.scansAtShards(keyspace);
    }

    @Override
    public KvPendingPart startScan(String keyspace, RowsToRead.Part part) {
        synchronized (database) {
            roundTrip(snapshot);
            long askedAt = snapshot;
            boolean hasPartners =
                    isolation == Isolation.READ_COMMITTED && writesTo(keyspace).isEmpty();
            RowsToRead.Part asked = hasPartners ? part : part.withoutPartners();
            PartRead answer = database.part(keyspace, asked, askedAt);
            return () ->
                    snapshot == askedAt
                            ? Optional.of(accept(keyspace, asked, answer))
                            : Optional.empty();
        }
    }

    /// Only pages include the transaction's own writes.
    private PartRead accept(String keyspace, RowsToRead.Part part, PartRead answer) {
        KeyRange covered = answer.page().routingKeys();
        var scan = new KvScan(keyspace, covered.from(), covered.until(), Integer.MAX_VALUE, null);
        if (!MemoryKvDatabase.range(writesTo(keyspace), scan, null).isEmpty()
                || !(part.partners().isEmpty() || writesTo(keyspace).isEmpty()))
            return PartRead.declined(part.keys(), covered);
        synchronized (database) {
            if (isolation != Isolation.READ_COMMITTED)
                scanned.add(new ScannedPage(scan, database.page(scan, snapshot)));
        }
        return answer;
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        return page(scan, true);
    }

    private KvPage page(KvScan scan, boolean verify) {
        synchronized (database) {
            roundTrip(snapshot);
            KvPage stored = database.page(scan, snapshot);
            database.rowsRead += stored.entries().size();
            if (isolation != Isolation.READ_COMMITTED) scanned.add(new ScannedPage(scan, stored));
            if (verify) {
                verified.add(new ScannedPage(scan, stored));
                undo.add(verified::removeLast);
            }
            var merged =
                    new TreeMap<>(
                            MemoryKvDatabase.range(
                                    writesTo(scan.keyspace()), scan, stored.continuation()));
            if (merged.isEmpty()) return stored;
            stored.entries()
                    .forEach(entry -> merged.putIfAbsent(entry.key(), Optional.of(entry.value())));
            List<KvPage.Entry> entries = new ArrayList<>();
            merged.forEach((key, value) ->
                    value.ifPresent(present -> entries.add(new KvPage.Entry(key, present))));
            return new KvPage(entries, stored.continuation());
        }
    }

    @Override
    public List<@Nullable Bytes> lockAll(String keyspace, List<Bytes> keys, LockMode mode) {
        synchronized (database) {
            roundTrip(snapshot);
            List<@Nullable Bytes> values = new ArrayList<>();
            for (Bytes key : keys) values.add(acquire(new Address(keyspace, key), mode, limit));
            return values;
        }
    }

    @Override
    public @Nullable Bytes lockNoWait(String keyspace, Bytes key, LockMode mode) {
        synchronized (database) {
            roundTrip(snapshot);
            return acquire(new Address(keyspace, key), mode, null);
        }
    }

    private @Nullable Bytes acquire(Address address, LockMode mode, @Nullable WaitLimit wait) {
        Invariant.check(!readOnly, "a read-only transaction locks %s", address);
        LockMode before = database.locks.modeOf(this, address);
        database.locks.acquire(this, address, mode, wait);
        lockRequests.merge(address, 1, Integer::sum);
        long newest = database.read(address, database.time).time();
        boolean isFirst =
                mode != LockMode.KEY_SHARED && locked.putIfAbsent(address, newest) == null;
        if (before != database.locks.modeOf(this, address) || isFirst)
            undo.add(() -> {
                if (isFirst) locked.remove(address);
                if (before == null) {
                    lockRequests.remove(address);
                    database.locks.release(this, address);
                } else database.locks.weaken(this, address, before);
            });
        if (newest > snapshot && isolation != Isolation.READ_COMMITTED) {
            try {
                verify(read, scanned);
            } catch (KvException conflict) {
                if (mode != LockMode.KEY_SHARED || isolation != Isolation.SNAPSHOT) throw conflict;
                return keptValue(address);
            }
            snapshot = database.time;
        }
        return value(address, database.time);
    }

    private @Nullable Bytes keptValue(Address address) {
        Bytes seen = get(address.keyspace(), address.key());
        if (seen != null && value(address, database.time) == null)
            throw new KvException(KvException.Kind.SERIALIZATION, "a locked row is gone");
        return seen;
    }

    @Override
    public void put(String keyspace, Bytes key, Bytes value) {
        write(keyspace, key, Optional.of(value));
    }

    @Override
    public void delete(String keyspace, Bytes key) {
        write(keyspace, key, Optional.empty());
    }

    private void write(String keyspace, Bytes key, Optional<Bytes> value) {
        Invariant.check(!readOnly, "a read-only transaction writes %s", key);
        var rows = writesTo(keyspace);
        boolean isNew = !rows.containsKey(key);
        Optional<Bytes> old = rows.getOrDefault(key, Optional.empty());
        rows.put(key, value);
        int bytes = key.length() + value.map(Bytes::length).orElse(0);
        writtenBytes += bytes;
        undo.add(() -> writtenBytes -= bytes);
        undo.add(isNew ? () -> rows.remove(key) : () -> rows.put(key, old));
        if (rows.size() > database.maxRows)
            throw new KvException(
                    KvException.Kind.TOO_LARGE, "the transaction writes too many rows");
    }

    @Override
    public void expect(String keyspace, Bytes key, @Nullable Bytes value) {
        expected.put(new Address(keyspace, key), Optional.ofNullable(value));
    }

    @Override
    public int savepoint() {
        return undo.size();
    }

    @Override
    public void rollbackTo(int savepoint) {
        synchronized (database) {
            while (undo.size() > savepoint) undo.removeLast().run();
        }
    }

    @Override
    public long heapBytes() {
        return writtenBytes;
    }

    @Override
    public void useCommitProtocol(CommitProtocol protocol) {
        database.lastCommitProtocol = protocol;
    }

    @Override
    public void commit() {
        if (undo.isEmpty()) {
            rollback();
            return;
        }
        synchronized (database) {
            try {
                database.runCommitHook();
                if (!expected.isEmpty()) read.keySet().removeAll(expectedEarlier);
                roundTrip(database.time);
                verify(locked, verified);
                if (isolation != Isolation.SERIALIZABLE) {
                    read.keySet()
                            .removeIf(address ->
                                    !writesTo(address.keyspace()).containsKey(address.key()));
                    scanned.clear();
                }
                verify(read, scanned);
                long time = ++database.time;
                database.timeByUnixMillis.put(System.currentTimeMillis(), time);
                writes.forEach((keyspace, rows) ->
                        rows.forEach((key, value) ->
                                database.write(
                                        new Address(keyspace, key), value.orElse(null), time)));
                writes.forEach((keyspace, rows) ->
                        database.notifications.committed(keyspace, rows.navigableKeySet()));
            } finally {
                rollback();
            }
        }
    }

    @Override
    public void rollback() {
        rollbackTo(0);
        List.copyOf(sharers.keySet()).forEach(locks()::unshare);
    }

    private @Nullable Bytes value(Address address, long at) {
        MemoryKvDatabase.Version version = database.read(address, at);
        var own = writesTo(address.keyspace());
        if (!own.containsKey(address.key())) read.merge(address, version.time(), Math::max);
        return own.getOrDefault(address.key(), Optional.ofNullable(version.value())).orElse(null);
    }

    private NavigableMap<Bytes, Optional<Bytes>> writesTo(String keyspace) {
        return writes.computeIfAbsent(keyspace, _ -> new TreeMap<>());
    }

    private void roundTrip(long at) {
        database.roundTrips++;
        var conditions = new LinkedHashMap<>(expected);
        expected.clear();
        expectedEarlier.addAll(conditions.keySet());
        // The cluster reads expected rows like any others.
        if (isolation != Isolation.READ_COMMITTED)
            conditions
                    .keySet()
                    .forEach(address ->
                            read.putIfAbsent(address, database.read(address, at).time()));
        conditions.forEach((address, value) -> {
            if (!Objects.equals(database.read(address, at).value(), value.orElse(null)))
                throw new KvException(
                        KvException.Kind.EXPECTATION_FAILED, "an expected row has changed");
        });
    }

    private void verify(Map<Address, Long> versions, List<ScannedPage> pages) {
        boolean sameRows =
                versions.entrySet().stream()
                        .allMatch(row ->
                                database.read(row.getKey(), database.time).time()
                                        == row.getValue());
        boolean samePages =
                pages.stream()
                        .allMatch(page ->
                                database.page(page.scan(), database.time).equals(page.result()));
        if (!sameRows || !samePages)
            throw new KvException(
                    KvException.Kind.SERIALIZATION,
                    "could not serialize access due to concurrent update");
    }

    Object session() {
        LockOwner owner = limit.owner();
        return owner == null ? this : owner;
    }

    @Override
    public KvLocks locks() {
        return new Locks();
    }

    private final class Locks implements KvLocks {
        @Override
        public boolean reserve(String keyspace, Bytes key, LockMode mode) {
            synchronized (database) {
                return database.locks.isFree(
                        MemoryTransaction.this, new Address(keyspace, key), mode);
            }
        }

        @Override
        public void undo(String keyspace, List<Bytes> keys) {
            synchronized (database) {
                for (Bytes key : keys) {
                    var address = new Address(keyspace, key);
                    if (lockRequests.merge(address, -1, Integer::sum) > 0
                            || writesTo(keyspace).containsKey(key)) continue;
                    lockRequests.remove(address);
                    locked.remove(address);
                    database.locks.release(MemoryTransaction.this, address);
                }
            }
        }

        @Override
        public void release(String keyspace, List<Bytes> keys) {
            for (Bytes key : keys) {
                lockRequests.remove(new Address(keyspace, key));
                if (!writesTo(keyspace).containsKey(key)) read.remove(new Address(keyspace, key));
            }
            undo(keyspace, keys);
        }

        @Override
        public void weaken(String keyspace, List<Bytes> keys) {
            synchronized (database) {
                for (Bytes key : keys)
                    database.locks.weaken(
                            MemoryTransaction.this, new Address(keyspace, key), LockMode.SHARED);
            }
        }

        @Override
        public long mark() {
            return 0;
        }

        /// The rollback has released them.
        @Override
        public void undoSince(long mark) {}

        @Override
        public void onlyHold() {}

        @Override
        public Sharing share(SharedKeys keys) {
            synchronized (database) {
                var sharer =
                        sharers.computeIfAbsent(
                                keys,
                                _ -> new MemoryTransaction(database, isolation, false, limit));
                return database.locks.tryShare(sharer, addresses(keys))
                        ? Sharing.HELD_THROUGHOUT
                        : Sharing.REFUSED;
            }
        }

        @Override
        public void unshare(SharedKeys keys) {
            synchronized (database) {
                MemoryTransaction sharer = sharers.remove(keys);
                if (sharer != null)
                    addresses(keys).forEach(address -> database.locks.release(sharer, address));
            }
        }

        private static List<Address> addresses(SharedKeys keys) {
            return keys.keys().stream().map(key -> new Address(keys.keyspace(), key)).toList();
        }

        @Override
        public long lingerMillis() {
            return 0;
        }
    }
}
