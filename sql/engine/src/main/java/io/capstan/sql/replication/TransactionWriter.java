package io.capstan.sql.replication;

import io.capstan.core.Bytes;
import io.capstan.sql.api.LogPosition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Gives messages their positions, and puts those of one millisecond into one transaction. A
/// transaction without a published change is left out.
final class TransactionWriter {
    private final Deque<StreamMessage> messages = new ArrayDeque<>();

    /// What the reader was last told about each table.
    private final Map<Integer, List<Bytes>> described = new TreeMap<>();

    /// That of the open transaction; 0 if there is none.
    private long unixMillis;

    private long rows;

    /// Call it before [#describe] and [#write].
    void enter(long millis) {
        if (millis == unixMillis) return;
        commit();
        unixMillis = millis;
        rows = 0;
        add(LogPosition.beginning(millis), OutputMessages.begin(millis));
    }

    void describe(int tableOid, List<Bytes> description) {
        if (description.equals(described.put(tableOid, description))) return;
        for (Bytes message : description) add(StreamMessage.NO_POSITION, message);
    }

    void write(Bytes change) {
        add(LogPosition.row(unixMillis, ++rows), change);
    }

    void commit() {
        if (unixMillis != 0) add(LogPosition.end(unixMillis), OutputMessages.commit(unixMillis));
        unixMillis = 0;
    }

    private void add(long position, Bytes data) {
        messages.add(new StreamMessage(position, OutputMessages.transactionId(unixMillis), data));
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    @Nullable StreamMessage poll() {
        return messages.poll();
    }
}
