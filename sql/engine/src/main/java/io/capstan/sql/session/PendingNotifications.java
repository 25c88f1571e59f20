package io.capstan.sql.session;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.notification.Inbox;
import io.capstan.sql.notification.Notification;
import io.capstan.sql.table.transaction.UndoLog;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The LISTEN, UNLISTEN and NOTIFY of an open transaction, which take effect at its commit.
final class PendingNotifications {
    /// More fails with 54000. It is well below what an [Inbox] holds.
    private static final long MAX_BYTES = Inbox.MAX_BYTES / 2;

    private static final int MAX_CHANGES = 100_000;

    /// LISTEN, or else UNLISTEN, whose channel is null for all.
    private record Change(boolean listens, @Nullable String channel) {}

    private final SequencedSet<Notification> notifications = new LinkedHashSet<>();
    private final List<Change> changes = new ArrayList<>();
    private final UndoLog undo;
    private long bytes;

    PendingNotifications(UndoLog undo) {
        this.undo = undo;
    }

    boolean isEmpty() {
        return notifications.isEmpty() && changes.isEmpty();
    }

    /// A repetition within the transaction is dropped.
    void add(Notification notification) {
        if (notifications.contains(notification)) return;
        if (bytes + notification.sizeBytes() > MAX_BYTES)
            throw SqlErrors.of(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "the notifications of a transaction can take at most %s MiB",
                            MAX_BYTES >> 20)
                    .withHint("Send fewer, or keys in place of whole rows.");
        notifications.add(notification);
        undo.addChange(() -> {
            if (notifications.remove(notification)) bytes -= notification.sizeBytes();
        });
        bytes += notification.sizeBytes();
    }

    void change(boolean listens, @Nullable String channel) {
        if (changes.size() == MAX_CHANGES)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a transaction can have at most %s LISTEN and UNLISTEN statements",
                    MAX_CHANGES);
        int before = changes.size();
        changes.add(new Change(listens, channel));
        undo.addChange(
                () -> changes.subList(Math.min(before, changes.size()), changes.size()).clear());
    }

    void committed() {
        notifications.clear();
        changes.clear();
        bytes = 0;
    }

    long sizeBytes() {
        return bytes;
    }

    List<Notification> notifications() {
        return List.copyOf(notifications);
    }

    /// The channels after the commit.
    Set<String> applyTo(Set<String> before) {
        if (changes.isEmpty()) return before;
        Set<String> channels = new LinkedHashSet<>(before);
        for (Change change : changes) {
            if (change.channel() == null) channels.clear();
            else if (change.listens()) channels.add(change.channel());
            else channels.remove(change.channel());
        }
        return channels;
    }
}
