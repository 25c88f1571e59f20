package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// How long a table of cells keeps its deletions at least, so that they hide writes with older
/// timestamps, like Cassandra's `gc_grace_seconds`. The row `grace/<name>` of the system table has
/// the seconds, in eight bytes.
@Internal
public final class DeletionGrace {
    private static final Bytes PREFIX = Bytes.utf8("grace/");

    private DeletionGrace() {}

    private static Bytes key(String table) {
        return PREFIX.concat(Bytes.utf8(table));
    }

    /// From rows of the system table; zero if it has none.
    public static Duration of(String table, SortedMap<Bytes, Bytes> rows) {
        Bytes row = rows.get(key(table));
        return row == null ? Duration.ZERO : Duration.ofSeconds(row.longAt(0));
    }

    /// The seconds by the names of the tables.
    public static SortedMap<String, Long> all(SortedMap<Bytes, Bytes> rows) {
        SortedMap<String, Long> all = new TreeMap<>();
        rows.subMap(PREFIX, PREFIX.prefixEnd())
                .forEach((key, row) ->
                        all.put(key.slice(PREFIX.length(), key.length()).utf8(), row.longAt(0)));
        return all;
    }

    /// The writes that turn one result of [#all] into another.
    public static List<Mutation> changes(
            SortedMap<String, Long> stored, SortedMap<String, Long> wanted) {
        List<Mutation> changes = new ArrayList<>();
        wanted.forEach((table, seconds) -> {
            if (!seconds.equals(stored.get(table)))
                changes.add(new Mutation.Put(key(table), Bytes.ofLong(seconds)));
        });
        for (String table : stored.keySet())
            if (!wanted.containsKey(table)) changes.add(new Mutation.Delete(key(table)));
        return changes;
    }

    /// Whether the command writes such rows and nothing else.
    public static boolean isChange(Command command) {
        return command instanceof Command.ConditionalWrite write
                && write.conditions().isEmpty()
                && !write.mutations().isEmpty()
                && write.mutations().stream().allMatch(DeletionGrace::isValid);
    }

    private static boolean isValid(Mutation write) {
        return write.key().startsWith(PREFIX)
                && !write.expires()
                && (!(write instanceof Mutation.Put put)
                        || (put.value().length() == Long.BYTES && put.value().intAt(0) == 0));
    }
}
