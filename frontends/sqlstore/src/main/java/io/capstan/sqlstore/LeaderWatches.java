package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.ClientRuntime;
import io.capstan.client.net.Table;
import io.capstan.core.consistency.Consistency;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// The node's [LeaderWatch]es, and the reads that use them to go on without a leader. Many threads
/// call it at once.
final class LeaderWatches {
    /// With more tables the node forgets all, and watches those again that it uses.
    private static final int MAX_TABLES = 1_024;

    /// A node without a majority must still find its quorum tables, and soon.
    private static final Duration FIRST_ATTEMPT = Duration.ofMillis(600);

    private static final ReadOptions NEWEST =
            ReadOptions.at(Consistency.LINEARIZABLE).orElse(Consistency.EVENTUAL);

    private final ClientRuntime runtime;
    private final Map<String, LeaderWatch> byName = new ConcurrentHashMap<>();

    LeaderWatches(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    LeaderWatch of(String name, Table table) {
        LeaderWatch known = byName.get(name);
        if (known != null && known.isFor(table)) return known;
        if (byName.size() >= MAX_TABLES) byName.clear();
        return byName.compute(
                name,
                (_, now) ->
                        now != null && now.isFor(table) ? now : new LeaderWatch(table, runtime));
    }

    boolean isSilent(String name) {
        LeaderWatch watch = byName.get(name);
        return watch != null && watch.isSilent();
    }

    boolean isSought(String name) {
        LeaderWatch watch = byName.get(name);
        return watch != null && watch.isSought();
    }

    /// Reads at the leader if that answers at once, and else at any replica.
    <T> T readAtHand(String name, Table table, Function<ReadOptions, T> read) {
        long startNanos = runtime.monotonicNanos();
        try {
            return read.apply(
                    (isSilent(name) ? ReadOptions.at(Consistency.EVENTUAL) : NEWEST)
                            .withDeadline(FIRST_ATTEMPT));
        } finally {
            if (runtime.monotonicNanos() - startNanos >= FIRST_ATTEMPT.toNanos() / 2)
                of(name, table).suspect();
        }
    }

    /// For a busy node, which can miss the first deadline.
    static ReadOptions secondAttempt(Duration deadline) {
        return NEWEST.withDeadline(deadline);
    }
}
