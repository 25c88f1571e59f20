package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.redis.resp.RedisError;

/// A unit that is too long for one entry of the log, and so is stored in parts before it runs. They
/// belong to the mark of an absent key. So no command sees them, and they expire if their gateway
/// dies.
public record Upload(Database database, Bytes key) {
    public void put(long offset, Bytes part) {
        Value mark = database.marked(key);
        if (mark.exists()) throw lost();
        mark.tree().put(Bytes.ofLong(offset), part);
        database.store(mark);
    }

    /// Throws [RedisError] if an eviction or `FLUSHDB` has removed parts.
    public Bytes read(int length) {
        Value mark = database.head(key);
        if (mark == null || mark.exists()) throw lost();
        database.hold(length);
        WireWriter whole = new WireWriter(length);
        for (Item part : mark.tree().items(0, mark.tree().size())) whole.raw(part.value());
        if (whole.size() != length) throw lost();
        return whole.take();
    }

    public void remove() {
        Value mark = database.head(key);
        if (mark != null && !mark.exists()) database.remove(mark, Notifications.GENERIC, "del");
    }

    private static RedisError lost() {
        return new RedisError(
                "TRYAGAIN a part of this long command was evicted or flushed before it could run");
    }
}
