package io.capstan.sql.activity;

import io.capstan.sql.store.WaitLimit;
import java.util.List;
import java.util.function.Consumer;

/// The sessions of all nodes, as one session reaches them. A node that does not answer in time is
/// left out, and `warnings` receives a sentence that names it.
public interface SessionDirectory {
    /// Lists the calling session until it calls [#unregister].
    void register(SessionActivity session);

    void unregister(SessionActivity session);

    StatementDirectory statements();

    List<SessionReport> sessions(boolean withLocks, WaitLimit limit, Consumer<String> warnings);

    Signal.Result send(Signal signal, WaitLimit limit, Consumer<String> warnings);
}
