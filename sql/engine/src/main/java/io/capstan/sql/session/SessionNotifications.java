package io.capstan.sql.session;

import io.capstan.sql.api.SqlClient;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.notification.Inbox;
import io.capstan.sql.notification.Notification;
import io.capstan.sql.notification.NotificationBatch;
import io.capstan.sql.store.KvSubscription;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.NotificationWrites;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.transaction.UndoLog;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What one session sends with NOTIFY, and the channels on which it listens.
///
/// A LISTEN commits a batch too. The place at which that comes back tells exactly which
/// notifications were committed after it, without comparing clocks.
final class SessionNotifications {
    /// With more channels, the commit of LISTEN fails with 54000.
    private static final int MAX_CHANNELS = 10_000;

    /// PostgreSQL gives a session its own notifications before it is ready for the next query. The
    /// commit waits this long for them; after that they arrive like those of others.
    private static final int MAX_OWN_WAIT_MILLIS = 1_000;

    private record Listener(Inbox inbox, KvSubscription subscription) {}

    private final Database database;
    private final Environment environment;
    private final SqlClient client;
    private final long sender;
    private final PendingNotifications pending;

    /// For each channel, the number of the batch with its LISTEN.
    private final Map<String, Long> listening = new LinkedHashMap<>();

    private @Nullable Listener listener;
    private long lastBatch;

    /// `sender` tells this session from all others.
    SessionNotifications(
            Database database,
            Environment environment,
            SqlClient client,
            long sender,
            UndoLog undo) {
        pending = new PendingNotifications(undo);
        this.database = database;
        this.environment = environment;
        this.client = client;
        this.sender = sender;
    }

    PendingNotifications pending() {
        return pending;
    }

    List<String> channels() {
        return List.copyOf(listening.keySet());
    }

    double queueUsage() {
        return listener == null ? 0 : listener.inbox().usage();
    }

    /// See [SqlSession#nextNotification].
    @Nullable Notification next() {
        return listener == null ? null : listener.inbox().take(listening);
    }

    /// Commits the transaction with what is pending. After a failure that is still pending.
    void commit(@Nullable SqlTransaction open, Runnable commitStore) {
        Set<String> channels = pending.applyTo(listening.keySet());
        boolean beginsListening = !listening.keySet().containsAll(channels);
        var batch =
                new NotificationBatch(
                        sender, ++lastBatch, beginsListening, pending.notifications());
        try {
            if (beginsListening) prepareToListen(channels);
            if (!beginsListening && batch.notifications().isEmpty()) commitStore.run();
            else NotificationWrites.commit(batch, database, open, commitStore);
            pending.committed();
            listening.keySet().retainAll(channels);
            for (String channel : channels) listening.putIfAbsent(channel, batch.number());
        } finally {
            if (listening.isEmpty()) close();
            else Objects.requireNonNull(listener).inbox().want(listening.keySet());
        }
        awaitOwn(batch);
    }

    private void prepareToListen(Set<String> channels) {
        if (channels.size() > MAX_CHANNELS)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a session can listen on at most %s channels",
                    MAX_CHANNELS);
        if (listener == null) {
            var inbox = new Inbox(sender, client::notificationArrived);
            listener =
                    new Listener(
                            inbox,
                            database.store()
                                    .subscribe(database.keyspace(), inbox, database.waitLimit()));
        }
        Set<String> beforeOrAfter = new TreeSet<>(channels);
        beforeOrAfter.addAll(listening.keySet());
        listener.inbox().want(beforeOrAfter);
    }

    private void awaitOwn(NotificationBatch batch) {
        if (listener == null
                || batch.notifications().stream()
                        .noneMatch(sent -> listening.containsKey(sent.channel()))) return;
        for (int waited = 0;
                waited < MAX_OWN_WAIT_MILLIS && !listener.inbox().hasPassed(batch.number());
                waited++) environment.sleep(1);
    }

    void close() {
        if (listener != null) listener.subscription().close();
        listener = null;
    }
}
