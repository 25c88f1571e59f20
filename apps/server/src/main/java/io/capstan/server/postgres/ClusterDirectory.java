package io.capstan.server.postgres;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.consistency.Consistency;
import io.capstan.server.listener.SessionSocket;
import io.capstan.server.security.Caller;
import io.capstan.sql.activity.SessionActivity;
import io.capstan.sql.activity.SessionDirectory;
import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.activity.Signal;
import io.capstan.sql.activity.StatementDirectory;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.Trust;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sql.table.write.BuildNodes;
import io.capstan.sqlstore.change.SqlTableName;
import io.capstan.sqlstore.sink.SinkView;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/// Gives the session of `caller` the sessions of this node and of all others.
record ClusterDirectory(
        NodeSessions local,
        PeerSessions peers,
        Caller caller,
        SessionSocket socket,
        CapstanClient ofNode)
        implements SessionDirectory {
    /// A longer wait would save nothing of a lease.
    private static final ReadOptions NODES_NOW =
            ReadOptions.at(Consistency.LINEARIZABLE).withDeadline(Trust.CATALOG_LEASE.duration());

    @Override
    public void register(SessionActivity session) {
        local.add(session, caller, socket);
    }

    @Override
    public StatementDirectory statements() {
        return new ClusterStatements(local.statements(), peers);
    }

    @Override
    public List<String> sinksOf(String database, String schema, String table) {
        var wanted = new SqlTableName(schema, table);
        try {
            return SinkView.all(ofNode).stream()
                    .filter(sink -> sink.definition().database().equals(database))
                    .filter(sink ->
                            sink.definition().tables().keySet().stream()
                                    .map(SqlTableName::parse)
                                    .anyMatch(wanted::equals))
                    .map(sink -> sink.status().job().name())
                    .toList();
        } catch (CapstanException failure) {
            throw new KvException(
                    KvException.Kind.UNAVAILABLE, "cannot list the sinks: " + failure.getMessage());
        }
    }

    @Override
    public BuildNodes buildNodes(WaitLimit limit) {
        return new PeerBuilds(peers, limit);
    }

    @Override
    public Endpoint client() {
        return new Endpoint(caller.address(), socket.clientPort());
    }

    @Override
    public Endpoint server() {
        InetSocketAddress own = socket.localAddress();
        return own.getPort() == 0
                ? Endpoint.UNKNOWN
                : new Endpoint(own.getAddress().getHostAddress(), own.getPort());
    }

    @Override
    public void unregister(SessionActivity session) {
        local.remove(session);
    }

    @Override
    public List<SessionReport> sessions(
            boolean withLocks, WaitLimit limit, Consumer<String> warnings) {
        List<SessionReport> all = new ArrayList<>();
        BiPredicate<String, NodeSessions.Report> collect =
                (node, report) -> {
                    all.addAll(report.sessions());
                    if (report.lacksLocks()) warnings.accept(tooManyLocks(node));
                    return false;
                };
        var _ = collect.test(local.name(), local.report(withLocks));
        String path = withLocks ? SessionPages.LIST_WITH_LOCKS : SessionPages.LIST;
        peers.ask(path, "", SessionMessages::decodeReport, collect, limit, warnings);
        return all;
    }

    private static String tooManyLocks(String node) {
        return "the sessions of node "
                + node
                + " have more than "
                + NodeSessions.MAX_REPORTED_KEYS
                + " locks; some are left out";
    }

    /// Both the sender's node and the session's node audit a signal.
    @Override
    public Signal.Result send(Signal signal, WaitLimit limit, Consumer<String> warnings) {
        var result = new AtomicReference<>(local.deliver(signal, caller));
        if (result.get() != Signal.Result.NOT_FOUND) return result.get();
        peers.ask(
                SessionPages.SIGNAL,
                SessionMessages.encode(new SessionMessages.SignalRequest(signal, caller)),
                Signal.Result::valueOf,
                (node, answer) -> {
                    if (answer == Signal.Result.NOT_FOUND) return false;
                    local.audit(signal, caller, answer, "on " + node);
                    result.set(answer);
                    return true;
                },
                limit,
                warnings);
        return result.get();
    }

    @Override
    public void refreshOthers(String database, WaitLimit limit, Consumer<String> problems) {
        peers.askAll(
                SessionPages.REFRESH,
                database,
                Boolean::valueOf,
                (node, isDone) -> {
                    if (!isDone) problems.accept("node " + node + " cannot read the catalog");
                    return false;
                },
                limit,
                problems);
    }

    /// This node may not have heard of the newest one, so the cluster's catalog names them.
    @Override
    public boolean haveAllRefreshed(String database, WaitLimit limit) {
        Set<String> done = new TreeSet<>();
        peers.askAll(
                SessionPages.REFRESH,
                database,
                Boolean::valueOf,
                (node, isDone) -> {
                    if (isDone) done.add(node);
                    return false;
                },
                limit,
                _ -> {});
        try {
            return ofNode.catalog(NODES_NOW).nodes().stream()
                            .filter(node -> !done.contains(node.name()))
                            .count()
                    == 1;
        } catch (CapstanException _) {
            return false;
        }
    }
}
