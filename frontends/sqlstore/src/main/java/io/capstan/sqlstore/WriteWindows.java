package io.capstan.sqlstore;

import io.capstan.core.id.TableId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Until when this process may write each table of cells without reading again which definitions
/// its shards still admit.
///
/// Invariant: the request that decides a commit expires at most [#LENGTH] after a read that has
/// admitted its definitions.
final class WriteWindows {
    static final Duration LENGTH = Duration.ofSeconds(5);

    /// A commit reads again if less is left.
    private static final Duration MIN_DEADLINE = Duration.ofSeconds(4);

    /// With more tables the process forgets all windows.
    private static final int MAX_TABLES = 4_096;

    record Window(long oldestVersion, long endNanos) {}

    private final Map<TableId, Window> byTable = new ConcurrentHashMap<>();

    Optional<Window> find(TableId table, long nowNanos) {
        return Optional.ofNullable(byTable.get(table))
                .filter(window -> window.endNanos - nowNanos >= MIN_DEADLINE.toNanos());
    }

    Window open(TableId table, long oldestVersion, long askedNanos) {
        if (byTable.size() >= MAX_TABLES) byTable.clear();
        var window = new Window(oldestVersion, askedNanos + LENGTH.toNanos());
        byTable.put(table, window);
        return window;
    }
}
