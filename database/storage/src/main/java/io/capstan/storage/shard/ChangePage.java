package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Collects the changes of one answer to a poll, and counts what it costs.
final class ChangePage {
    /// A step ends after so many versions, also if none of them has concerned the poll. That is
    /// about a millisecond of the node's loop.
    private static final int MAX_EXAMINED = 2_048;

    /// What a change takes besides its key and values.
    private static final int CHANGE_BYTES = 32;

    private final FeedPoll poll;
    private final StoredChanges stored;
    private final List<FeedChange> changes = new ArrayList<>();
    private long bytes;
    private int examined;

    ChangePage(FeedPoll poll, StoredChanges stored) {
        this.poll = poll;
        this.stored = stored;
    }

    boolean wants(Bytes routingKey) {
        return poll.keys().contains(stored.key(routingKey));
    }

    /// Adds the change that wrote this stored version.
    void addVersion(Bytes routingKey, HybridTime time, Bytes version) {
        Bytes key = stored.key(routingKey);
        FeedChange change = FeedChange.written(key, time, PointInTimeView.row(key, time, version));
        add(poll.withPrevious() ? change.withPrevious(stored.before(routingKey, time)) : change);
    }

    void add(FeedChange change) {
        changes.add(change);
        bytes += bytesOf(change.key(), size(change.row()) + size(change.previous()));
    }

    static int bytesOf(Bytes key, int valueBytes) {
        return CHANGE_BYTES + key.length() + valueBytes;
    }

    private static int size(Optional<Row> row) {
        return row.isPresent() ? row.get().value().length() : 0;
    }

    void countExamined() {
        examined++;
    }

    long remainingBytes() {
        return poll.maxBytes() - bytes;
    }

    boolean isFull() {
        return remainingBytes() <= 0 || examined >= MAX_EXAMINED;
    }

    List<FeedChange> changes() {
        return changes;
    }

    int examined() {
        return examined;
    }
}
