package io.capstan.redis.data.stream;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;

/// Hands pending entries to another consumer, for `XCLAIM` and `XAUTOCLAIM`.
final class Claim {
    /// The ids that were pending for entries which have been deleted.
    final List<Reply> deleted = new ArrayList<>();

    boolean wantsOnlyIds;
    long atMillis;

    /// The number of deliveries to record. If it is negative, they are counted.
    long count = -1;

    private final Group group;
    private final Bytes consumer;
    private final long minIdleMillis;
    private final List<Reply> claimed = new ArrayList<>();

    Claim(Group group, Bytes consumer, long minIdleMillis) {
        this.group = group;
        this.consumer = consumer;
        this.minIdleMillis = minIdleMillis;
        atMillis = group.stream.nowMillis();
    }

    void begin() {
        group.see(consumer, false);
    }

    /// `isForced` also claims an entry that is not pending.
    void attempt(StreamId id, boolean isForced) {
        if (!group.stream.has(id)) {
            if (group.acknowledge(id)) deleted.add(id.reply());
            return;
        }
        Group.Delivery old = group.delivery(id);
        if (old == null ? !isForced : group.idleMillis(old) < minIdleMillis) return;
        if (old == null) old = new Group.Delivery(id, consumer, atMillis, 1);
        group.record(
                count < 0 && !wantsOnlyIds
                        ? old.repeated(consumer, atMillis)
                        : new Group.Delivery(
                                id, consumer, atMillis, count < 0 ? old.count() : count));
        claimed.add(wantsOnlyIds ? id.reply() : group.stream.entry(id));
    }

    int handled() {
        return claimed.size() + deleted.size();
    }

    /// Stores the stream, and returns what was claimed.
    Reply finish() {
        if (!claimed.isEmpty()) group.see(consumer, true);
        group.stream.store();
        return new Reply.Array(claimed);
    }
}
