package io.capstan.sql.activity;

import io.capstan.sql.store.WaitLimit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The sessions of the cluster as one statement sees them.
///
/// The nodes are asked once, however many rows call `pg_blocking_pids`. The engine may run a
/// statement again; it then sees the same sessions, and sends no signal twice.
public final class ClusterActivity {
    private final SessionDirectory directory;
    private final WaitLimit limit;
    private final Consumer<String> warnings;
    private final Set<String> warned = new LinkedHashSet<>();
    private final Map<Signal, Signal.Result> sent = new LinkedHashMap<>();
    private @Nullable List<SessionReport> sessions;
    private @Nullable List<SessionReport> sessionsWithLocks;
    private @Nullable LockConflicts conflicts;
    private @Nullable StatementReport statements;

    public ClusterActivity(SessionDirectory directory, WaitLimit limit, Consumer<String> warnings) {
        this.directory = directory;
        this.limit = limit;
        this.warnings = warnings;
    }

    /// In the order of their process ids.
    public List<SessionReport> sessions() {
        if (sessions == null)
            sessions = sessionsWithLocks == null ? fetch(false) : sessionsWithLocks;
        return sessions;
    }

    public List<SessionReport> sessionsWithLocks() {
        if (sessionsWithLocks == null) sessionsWithLocks = fetch(true);
        return sessionsWithLocks;
    }

    public StatementReport statements() {
        if (statements == null) statements = directory.statements().totals(limit, this::warnOnce);
        return statements;
    }

    public void resetStatements(StatementKey pattern, long unixMicros) {
        directory.statements().reset(pattern, unixMicros, limit, this::warnOnce);
        statements = null;
    }

    public LockConflicts conflicts() {
        if (conflicts == null) conflicts = new LockConflicts(sessionsWithLocks());
        return conflicts;
    }

    public Signal.Result send(Signal signal) {
        return sent.computeIfAbsent(signal, _ -> directory.send(signal, limit, this::warnOnce));
    }

    /// Asks the nodes again.
    public boolean stillExists(int processId) {
        return fetch(false).stream().anyMatch(session -> session.processId() == processId);
    }

    private List<SessionReport> fetch(boolean withLocks) {
        return directory.sessions(withLocks, limit, this::warnOnce).stream()
                .sorted(Comparator.comparingInt(SessionReport::processId))
                .toList();
    }

    private void warnOnce(String warning) {
        if (warned.add(warning)) warnings.accept(warning);
    }
}
