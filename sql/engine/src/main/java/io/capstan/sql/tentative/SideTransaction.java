package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.LockMode;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvLocks;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvSnapshot;
import io.capstan.sql.store.KvTransaction;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A transaction of a side: one of its journal, which shows the base beneath. Its commit also
/// stores its record, under the lock of the [JournalHead].
///
/// It changes only the rows and entries of tables. Schemas, roles, sequences and the owners of
/// advisory locks belong to the majority.
///
/// The side's own keyspaces are in reach of the journal's transaction. One that uses only these
/// passes through, and has no record.
final class SideTransaction implements KvTransaction {
    /// The engine's own rows that a write of a table entails: markers of moved keys, and
    /// notifications.
    private static final String WRITABLE_KINDS = "\0mn";

    private static final String ADVISORY_KINDS = "lo";

    private final KvTransaction journal;
    private final SideRows rows;
    private final SideStore.Recorder recorder;
    private final Predicate<String> isOrdered;
    private final SortedSet<Bytes> written = new TreeSet<>();

    /// The journal's keys of the rows that must still exist at the commit. The journal cannot check
    /// that itself, because it takes a row of the base for absent, and a deletion for a row.
    private final SortedSet<Bytes> kept = new TreeSet<>();

    /// Whether it is a separate one that the commit of the session's transaction has begun.
    private final boolean servesCommit;

    private long writtenBytes;
    private boolean expectsOtherCatalog;
    private boolean hasSeenEpisode;

    SideTransaction(
            KvTransaction journal,
            SideRows rows,
            SideStore.Recorder recorder,
            Predicate<String> isOrdered) {
        this.journal = journal;
        this.rows = rows;
        this.recorder = recorder;
        this.isOrdered = isOrdered;
        servesCommit = recorder.commitsWrites();
    }

    @Override
    public void beginStatement() {
        journal.beginStatement();
        hasSeenEpisode = false;
    }

    /// Once the replay has ended, the journal's rows are removed, and the base alone would show the
    /// past.
    private void beforeRead() {
        if (expectsOtherCatalog) {
            expectsOtherCatalog = false;
            throw new KvException(
                    KvException.Kind.EXPECTATION_FAILED, "the base has another catalog");
        }
        if (!hasSeenEpisode
                && journal.get(rows.table, Journal.episodeKey(rows.episode.number())) == null)
            throw ended();
        hasSeenEpisode = true;
    }

    private static KvException ended() {
        return new KvException(
                KvException.Kind.SERIALIZATION,
                "the majority is back, so this side has stopped committing tentatively; run the transaction again");
    }

    @Override
    public Optional<KvSnapshot> holdSnapshot() {
        beforeRead();
        return journal.holdSnapshot()
                .map(held ->
                        new KvSnapshot() {
                            @Override
                            public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
                                return rows.merge(
                                        keyspace,
                                        keys,
                                        held.getAll(
                                                rows.tableOf(keyspace),
                                                rows.journalKeys(keyspace, keys)));
                            }

                            @Override
                            public void resume() {
                                held.resume();
                            }
                        });
    }

    private List<@Nullable Bytes> read(
            String keyspace, List<Bytes> keys, Function<List<Bytes>, List<@Nullable Bytes>> read) {
        beforeRead();
        return rows.merge(keyspace, keys, read.apply(rows.journalKeys(keyspace, keys)));
    }

    @Override
    public @Nullable Bytes get(String keyspace, Bytes key) {
        return getAll(keyspace, List.of(key)).getFirst();
    }

    @Override
    public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
        return read(keyspace, keys, own -> journal.getAll(rows.tableOf(keyspace), own));
    }

    @Override
    public List<@Nullable Bytes> getUnchecked(String keyspace, List<Bytes> keys, boolean newest) {
        return read(
                keyspace, keys, own -> journal.getUnchecked(rows.tableOf(keyspace), own, newest));
    }

    @Override
    public KvPage scan(KvScan scan) {
        return page(scan, journal::scan);
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        return page(scan, journal::scanVerified);
    }

    private KvPage page(KvScan scan, Function<KvScan, KvPage> ofJournal) {
        beforeRead();
        rows.use(scan.keyspace(), scan.from());
        if (rows.isOwn(scan.keyspace())) return ofJournal.apply(scan);
        return isOrdered.test(scan.keyspace())
                ? rows.mergeInOrder(scan, ofJournal)
                : rows.mergeHashed(scan, ofJournal, own -> journal.getAll(rows.table, own));
    }

    @Override
    public List<@Nullable Bytes> lockAll(String keyspace, List<Bytes> keys, LockMode mode) {
        return lock(
                keyspace, keys, mode, own -> journal.lockAll(rows.tableOf(keyspace), own, mode));
    }

    @Override
    public @Nullable Bytes lockNoWait(String keyspace, Bytes key, LockMode mode) {
        return lock(
                        keyspace,
                        List.of(key),
                        mode,
                        own ->
                                Collections.singletonList(
                                        journal.lockNoWait(
                                                rows.tableOf(keyspace), own.getFirst(), mode)))
                .getFirst();
    }

    private List<@Nullable Bytes> lock(
            String keyspace,
            List<Bytes> keys,
            LockMode mode,
            Function<List<Bytes>, List<@Nullable Bytes>> lock) {
        keys.forEach(SideTransaction::requireLockable);
        beforeRead();
        List<Bytes> own = rows.journalKeys(keyspace, keys);
        List<@Nullable Bytes> changed = lock.apply(own);
        if (rows.isOwn(keyspace)) return changed;
        for (int i = 0; i < keys.size(); i++)
            if (changed.get(i) != null) recorder.locked(keys.get(i));
        List<@Nullable Bytes> values = rows.merge(keyspace, keys, changed);
        if (mode != LockMode.KEY_SHARED) return values;
        for (int i = 0; i < keys.size(); i++) if (values.get(i) != null) kept.add(own.get(i));
        return values;
    }

    static void requireLockable(Bytes key) {
        if (ADVISORY_KINDS.indexOf(StorageKeys.kindOf(key)) >= 0)
            throw SideStore.mustWait("advisory locks");
    }

    @Override
    public void confirmLock(String keyspace, Bytes key) {
        journal.confirmLock(
                rows.tableOf(keyspace), rows.journalKeys(keyspace, List.of(key)).getFirst());
    }

    @Override
    public void confirmLocks(String keyspace) {
        journal.confirmLocks(rows.tableOf(keyspace));
    }

    @Override
    public KvLocks locks() {
        return new SideLocks(journal.locks(), rows);
    }

    @Override
    public void put(String keyspace, Bytes key, Bytes value) {
        rows.use(keyspace);
        if (rows.isOwn(keyspace)) journal.put(keyspace, key, value);
        else write(keyspace, key, value);
    }

    @Override
    public void delete(String keyspace, Bytes key) {
        rows.use(keyspace);
        if (rows.isOwn(keyspace)) journal.delete(keyspace, key);
        else write(keyspace, key, null);
    }

    @Override
    public void deleteUnchecked(String keyspace, Bytes key) {
        rows.use(keyspace);
        if (rows.isOwn(keyspace)) journal.deleteUnchecked(keyspace, key);
        else write(keyspace, key, null);
    }

    private void write(String keyspace, Bytes key, @Nullable Bytes value) {
        if (WRITABLE_KINDS.indexOf(StorageKeys.kindOf(key)) < 0)
            throw SideStore.mustWait("a change of anything but the rows of consistent tables");
        Bytes own = rows.journalKeys(keyspace, List.of(key)).getFirst();
        Bytes stored = SideRows.stored(value);
        journal.put(rows.table, own, stored);
        written.add(key);
        writtenBytes += own.length() + stored.length();
    }

    /// No schema changes on a side. A change that was running at the base may have left a fence in
    /// a table's version row; the replay meets its outcome.
    @Override
    public void expect(String keyspace, Bytes key, @Nullable Bytes value) {
        if (rows.isOwn(keyspace)) journal.expect(keyspace, key, value);
        else if (key.equals(StorageKeys.CATALOG_VERSION))
            expectsOtherCatalog = !Objects.equals(value, rows.episode.catalogVersion());
        else if (!key.startsWith(StorageKeys.TABLE_VERSIONS))
            throw SideStore.mustWait("a commit that depends on more than consistent tables");
    }

    @Override
    public void requireFinalReads() {
        if (rows.hasMetSide())
            throw SideStore.mustWait(
                    "a transaction that reads tentative rows and writes a table without isolation");
    }

    @Override
    public long exportSnapshot() {
        return rows.episode.base().value();
    }

    @Override
    public void readBefore(long unixMillis) {
        throw SideStore.mustWait("reading the past");
    }

    @Override
    public void useSnapshot(long exported) {
        throw SideStore.mustWait("reading another transaction's snapshot");
    }

    @Override
    public long heapBytes() {
        return journal.heapBytes();
    }

    @Override
    public int savepoint() {
        return journal.savepoint();
    }

    @Override
    public void rollbackTo(int savepoint) {
        expectsOtherCatalog = false;
        journal.rollbackTo(savepoint);
    }

    @Override
    public void commit() {
        try {
            if (!written.isEmpty() || hasTriedToWrite()) addRecord();
            journal.commit();
        } finally {
            rollback();
        }
    }

    /// A write that found nothing to do needs a record too. The change that did its work may be
    /// held, and the base may lack a commit that its client knows of.
    private boolean hasTriedToWrite() {
        return recorder.commitsWrites() && !servesCommit && !rows.usesOwnKeyspace();
    }

    private void addRecord() {
        Bytes record = TentativeCodec.encode(recorder.record(written));
        JournalHead head = Journal.lockHead(journal, rows.table);
        if (head.state() != JournalHead.State.OPEN || head.episode() != rows.episode.number())
            throw ended();
        requireKeptRows();
        long bytes = head.bytes() + writtenBytes + record.length();
        if (bytes > Journal.MAX_BYTES)
            throw SideStore.mustWait(
                    "with " + (Journal.MAX_BYTES >> 30) + " GB in its journal, writes");
        new Pieces(journal, rows.table, Journal.recordKey(head.episode(), head.records()))
                .write(record);
        var next =
                new JournalHead(
                        head.state(), head.episode(), head.base(), head.records() + 1, bytes);
        journal.put(rows.table, JournalHead.KEY, next.encode());
    }

    /// With the head's lock, the newest rows stay the newest until this commit.
    private void requireKeptRows() {
        kept.removeIf(own -> written.contains(rows.keyIn(own)));
        if (!kept.isEmpty()
                && journal.getUnchecked(rows.table, List.copyOf(kept), true)
                        .contains(SideRows.stored(null)))
            throw new KvException(
                    KvException.Kind.SERIALIZATION,
                    "could not serialize access due to concurrent delete");
    }

    @Override
    public void rollback() {
        rows.close();
        journal.rollback();
    }
}
