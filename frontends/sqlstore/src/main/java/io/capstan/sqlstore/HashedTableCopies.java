package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Gives every shard of a hashed table its copy of the table's version before a write needs it. The
/// original lies in any one of these shards, whose loss would otherwise stop the writes of others.
///
/// The node that has changed the table does it, and after a split any node that writes to it.
final class HashedTableCopies {
    /// With more originals, the node no longer follows the splits of those that it has met first.
    private static final int MAX_ORIGINALS = 4_096;

    /// Between two rounds, so that the statements of a migration seldom find copies to delete.
    private static final long PAUSE_NANOS = 2_000_000_000L;

    /// After so many rounds, the copies that are still missing wait for a write to miss them.
    private static final int MAX_ATTEMPTS = 5;

    private record Original(TableId table, Bytes key) {}

    /// Only the background task changes it.
    private static final class Progress {
        final CopyList list;
        @Nullable ShardStarts doneFor;
        int attempts;

        Progress(CopyList list) {
            this.list = list;
        }
    }

    private final Map<Original, Progress> followed = new LinkedHashMap<>();
    private @Nullable Long lastRoundNanos;

    /// The original has changed, or a copy of it may be missing.
    synchronized void follow(Table table, Bytes original) {
        if (followed.size() >= MAX_ORIGINALS) followed.remove(followed.keySet().iterator().next());
        followed.put(
                new Original(table.id(), original), new Progress(new CopyList(table, original)));
    }

    /// For the background task.
    void writeDue(CapstanClient client, Function<TableId, ShardStarts> shardsOf) {
        long nowNanos = client.runtime().monotonicNanos();
        if (lastRoundNanos != null && nowNanos - lastRoundNanos < PAUSE_NANOS) return;
        lastRoundNanos = nowNanos;
        for (Progress each : all()) {
            ShardStarts shards = shardsOf.apply(each.list.table().id());
            if (shards.equals(each.doneFor)) continue;
            // The shards of a new table may not be listed yet.
            boolean isDone = shards.isSplit() && each.list.addAll(client, shards);
            if (!isDone && ++each.attempts < MAX_ATTEMPTS) continue;
            if (!shards.isSplit()) forget(each);
            each.doneFor = shards;
            each.attempts = 0;
        }
    }

    private synchronized List<Progress> all() {
        return List.copyOf(followed.values());
    }

    private synchronized void forget(Progress progress) {
        followed.values().remove(progress);
    }
}
