package io.capstan.redis.command;

import io.capstan.core.Bytes;
import io.capstan.redis.store.Database;
import java.util.List;

/// Counts the keys that reads have found and missed, for `INFO`.
public final class Lookups {
    private long hits;
    private long misses;

    public long hits() {
        return hits;
    }

    public long misses() {
        return misses;
    }

    public void add(long moreHits, long moreMisses) {
        hits += moreHits;
        misses += moreMisses;
    }

    public void reset() {
        hits = misses = 0;
    }

    /// Call it before the command runs. Of the writes, `GETDEL`, `GETEX` and `GETSET` count.
    static void count(Command command, List<Bytes> words, Database database) {
        if (command.is(Command.Flag.WRITES)
                ? !command.name().startsWith("get")
                : command.keys().equals(Keys.ANY) || command.name().equals("memory|usage")) return;
        Lookups lookups = database.attachment(Lookups.class, Lookups::new);
        for (Bytes key : command.keys().in(words)) {
            if (database.find(key) == null) lookups.misses++;
            else lookups.hits++;
        }
    }
}
