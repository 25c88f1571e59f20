package io.capstan.sql.notification;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The notifications that wait for one session, in the order of their commits.
///
/// One thread at a time adds to it and one takes from it, without locks.
///
/// Invariant: nothing is added after a batch that was left out. The session first gets all before
/// that one, and then the failure.
public final class Inbox {
    /// A listener that is further behind is closed with 54000.
    public static final long MAX_BYTES = 32 << 20;

    private static final int ENTRY_BYTES = 32;

    /// A notification, or else the place of one of the session's own batches with a LISTEN.
    private static final class Entry {
        final @Nullable Notification notification;
        final long batchNumber;
        volatile @Nullable Entry next;

        Entry(@Nullable Notification notification, long batchNumber) {
            this.notification = notification;
            this.batchNumber = batchNumber;
        }

        long sizeBytes() {
            return notification == null ? ENTRY_BYTES : notification.sizeBytes();
        }
    }

    private final long session;
    private final Runnable onArrival;
    private volatile SortedSet<String> wanted = Collections.emptySortedSet();
    private volatile @Nullable SqlException failure;
    private volatile long lastOwnBatch;
    private volatile long addedBytes;
    private volatile long takenBytes;
    private Entry lastAdded = new Entry(null, 0);
    private Entry lastTaken = lastAdded;
    private long lastTakenOwnBatch;

    /// `session` is the sender of its own batches. `onArrival` must not wait.
    public Inbox(long session, Runnable onArrival) {
        this.session = session;
        this.onArrival = onArrival;
    }

    /// From now on it keeps the notifications of these channels.
    public void want(Set<String> channels) {
        wanted = new TreeSet<>(channels);
    }

    /// For the store, which calls it for every batch of the database.
    public void add(NotificationBatch batch) {
        if (failure != null) return;
        boolean isOwn = batch.sender() == session;
        long bytes = addedBytes;
        if (isOwn && batch.beginsListening()) bytes += append(new Entry(null, batch.number()));
        for (Notification notification : batch.notifications())
            if (wanted.contains(notification.channel()))
                bytes += append(new Entry(notification, 0));
        boolean hasGrown = bytes != addedBytes;
        addedBytes = bytes;
        if (isOwn) lastOwnBatch = batch.number();
        if (bytes - takenBytes > MAX_BYTES) failure = overflow();
        if (hasGrown) onArrival.run();
    }

    private long append(Entry entry) {
        lastAdded.next = entry;
        lastAdded = entry;
        return entry.sizeBytes();
    }

    private static SqlException overflow() {
        return new SqlException(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "terminating connection because too many notifications wait for it")
                .withDetail("A listener receives them only outside transactions.")
                .withHint("Connect and listen again, and look in the tables for what you missed.");
    }

    /// For the store, when it cannot deliver the next batch.
    public void fail(String cause) {
        if (failure != null) return;
        failure =
                new SqlException(
                                SqlState.CONNECTION_FAILURE,
                                "terminating connection because notifications may be lost")
                        .withDetail(cause)
                        .withHint(
                                "Connect and listen again, and look in the tables for what you"
                                        + " missed.");
        onArrival.run();
    }

    /// Whether the session's own batch has arrived, or never will.
    public boolean hasPassed(long batchNumber) {
        return lastOwnBatch >= batchNumber || failure != null;
    }

    /// The part of [#MAX_BYTES] that is in use.
    public double usage() {
        return Math.clamp((double) (addedBytes - takenBytes) / MAX_BYTES, 0, 1);
    }

    /// The next notification for a channel whose LISTEN precedes it, or null. Throws in place of
    /// the first that is lost.
    ///
    /// @param listening for each channel, the number of the batch with its LISTEN
    public @Nullable Notification take(Map<String, Long> listening) {
        SqlException end = failure;
        for (Entry entry = lastTaken.next; entry != null; entry = entry.next) {
            lastTaken = entry;
            long bytes = takenBytes + entry.sizeBytes();
            takenBytes = bytes;
            Notification notification = entry.notification;
            if (notification == null) lastTakenOwnBatch = entry.batchNumber;
            else if (listening.getOrDefault(notification.channel(), Long.MAX_VALUE)
                    <= lastTakenOwnBatch) return notification;
        }
        if (end != null) throw end;
        return null;
    }
}
