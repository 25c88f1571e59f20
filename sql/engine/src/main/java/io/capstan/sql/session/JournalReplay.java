package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.tentative.HeldKeys;
import io.capstan.sql.tentative.HeldTransaction;
import io.capstan.sql.tentative.HeldTransactions;
import io.capstan.sql.tentative.Hold;
import io.capstan.sql.tentative.Journal;
import io.capstan.sql.tentative.JournalHead;
import io.capstan.sql.tentative.ReplayPosition;
import io.capstan.sql.tentative.ReplayRules;
import io.capstan.sql.tentative.TentativeTransaction;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies or holds the records of one episode, in their order. Any number of nodes may do that at
/// once, and stop at any point; see [ReplayPosition].
final class JournalReplay implements AutoCloseable {
    private final Journal journal;
    private final String side;
    private final long episode;
    private final Database database;
    private final Bytes positionKey;
    private final Replayer replayer;
    private final Consumer<Throwable> defects;
    private final Bytes restoreAtBase;
    private HeldKeys held = new HeldKeys();

    /// The row [StorageKeys#LAST_RESTORE] when the position was read.
    private Bytes restore = Bytes.EMPTY;

    /// The record before which `held` is complete.
    private long known = -1;

    JournalReplay(
            Journal journal,
            String side,
            long episode,
            Replayer replayer,
            Consumer<Throwable> defects) {
        this.defects = defects;
        this.journal = journal;
        this.side = side;
        this.episode = episode;
        this.replayer = replayer;
        database = journal.database();
        restoreAtBase = journal.restoreAtBase(episode);
        positionKey = ReplayPosition.key(journal.name().slot());
    }

    long episode() {
        return episode;
    }

    /// Deals with at most `limit` records. Returns whether none is left of so many `records`.
    boolean run(long records, int limit) {
        long next = readPosition();
        for (int left = limit; left > 0 && next < records; left--)
            next = replay(next) ? next + 1 : readPosition();
        return next >= records;
    }

    private long readPosition() {
        return database.computeSeparately(transaction -> {
            long next = lockPosition(transaction);
            Bytes latest = lockRestore(transaction);
            transaction.beginStatement();
            if (next != known || !latest.equals(restore))
                held = heldIn(transaction).keysBefore(Long.MAX_VALUE, slot(), episode);
            known = next;
            restore = latest;
            return next;
        });
    }

    private long lockPosition(KvTransaction transaction) {
        return nextIn(
                transaction.lock(
                        database.keyspace(), positionKey, KvTransaction.LockMode.EXCLUSIVE));
    }

    private Bytes lockRestore(KvTransaction transaction) {
        return Objects.requireNonNullElse(
                transaction.lock(
                        database.keyspace(),
                        StorageKeys.LAST_RESTORE,
                        KvTransaction.LockMode.SHARED),
                Bytes.EMPTY);
    }

    /// Beyond all records if a later episode has begun. If the journal knows of none, a restore has
    /// brought the position of another database.
    private long nextIn(@Nullable Bytes row) {
        ReplayPosition position = ReplayPosition.decode(row);
        if (position.episode() > episode) {
            JournalHead head = journal.head();
            if (!head.isInUse() || head.episode() != episode) return Long.MAX_VALUE;
        }
        return position.nextOf(episode);
    }

    /// Returns false if somebody else has moved the position, or has restored the database.
    private boolean replay(long number) {
        TentativeTransaction record = journal.record(episode, number).orElse(null);
        if (record == null) return false;
        Replayer.Claim claim =
                transaction -> {
                    if (nextIn(transaction.verifier().lockOther(positionKey)) != number
                            || !lockRestore(transaction.store()).equals(restore)) return false;
                    advance(transaction.store(), number);
                    return true;
                };
        boolean isDone =
                switch (run(record, claim)) {
                    case Replayer.Applied _ -> true;
                    case Replayer.Taken _ -> false;
                    case Replayer.Held(Hold hold) -> hold(number, record, hold);
                };
        if (isDone) known = number + 1;
        return isDone;
    }

    /// A defect that one record meets would stop it again and again, and all records after it.
    private Replayer.Result run(TentativeTransaction record, Replayer.Claim claim) {
        try {
            var rules = new ReplayRules(record, held, false);
            return restore.equals(restoreAtBase) || !rules.needsReplay()
                    ? replayer.run(rules, claim)
                    : new Replayer.Held(rules.afterRestore());
        } catch (KvException | SqlException | MalformedDataException expected) {
            throw expected;
        } catch (RuntimeException | AssertionError | StackOverflowError | OutOfMemoryError defect) {
            defects.accept(defect);
            replayer.close();
            return new Replayer.Held(
                    new Hold(
                            Hold.Cause.ERROR,
                            "it met an internal error, which is in the log of the node that replayed it"));
        }
    }

    private boolean hold(long number, TentativeTransaction record, Hold hold) {
        long id =
                database.computeSeparately(transaction -> {
                    // A restore would overwrite some of these rows.
                    if (transaction.lock(
                                    database.keyspace(),
                                    StoredCatalog.RESTORE_MARK,
                                    KvTransaction.LockMode.EXCLUSIVE)
                            != null) throw StoredCatalog.beingRestored(database.name());
                    if (lockPosition(transaction) != number
                            || !lockRestore(transaction).equals(restore)) return 0L;
                    advance(transaction, number);
                    HeldTransactions all = heldIn(transaction);
                    var kept =
                            new HeldTransaction(all.nextId(), side, slot(), episode, hold, record);
                    all.put(kept);
                    return kept.id();
                });
        if (id != 0) held.add(id, record);
        return id != 0;
    }

    private void advance(KvTransaction transaction, long number) {
        transaction.put(
                database.keyspace(),
                positionKey,
                new ReplayPosition(episode, number + 1, false).encode());
    }

    private HeldTransactions heldIn(KvTransaction transaction) {
        return new HeldTransactions(transaction, database.keyspace());
    }

    private int slot() {
        return journal.name().slot();
    }

    @Override
    public void close() {
        replayer.close();
    }
}
