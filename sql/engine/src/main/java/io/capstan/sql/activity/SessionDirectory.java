package io.capstan.sql.activity;

import io.capstan.sql.store.WaitLimit;
import io.capstan.sql.table.write.BuildNodes;
import java.util.List;
import java.util.function.Consumer;

/// The sessions of all nodes, as one session reaches them. A node that does not answer in time is
/// left out, and `warnings` receives a sentence that names it.
public interface SessionDirectory {
    /// Lists the calling session until it calls [#unregister].
    void register(SessionActivity session);

    void unregister(SessionActivity session);

    StatementDirectory statements();

    /// The names of the sinks that deliver the changes of this table.
    default List<String> sinksOf(String database, String schema, String table) {
        return List.of();
    }

    /// The calling session's end of its connection.
    default Endpoint server() {
        return Endpoint.UNKNOWN;
    }

    default Endpoint client() {
        return Endpoint.UNKNOWN;
    }

    /// One end of a connection.
    record Endpoint(String address, int port) {
        public static final Endpoint UNKNOWN = new Endpoint("", 0);
    }

    List<SessionReport> sessions(boolean withLocks, WaitLimit limit, Consumer<String> warnings);

    Signal.Result send(Signal signal, WaitLimit limit, Consumer<String> warnings);

    /// Makes the other nodes load the database's catalog and renew their values of its sequences.
    /// `problems` gets sentences such as "node n2 does not answer".
    default void refreshOthers(String database, WaitLimit limit, Consumer<String> problems) {}

    /// The same. True only if every other node of the cluster is known to have done so.
    default boolean haveAllRefreshed(String database, WaitLimit limit) {
        return false;
    }

    default BuildNodes buildNodes(WaitLimit limit) {
        return BuildNodes.NONE;
    }
}
