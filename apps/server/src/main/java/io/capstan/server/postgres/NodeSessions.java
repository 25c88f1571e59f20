package io.capstan.server.postgres;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.server.listener.SessionSocket;
import io.capstan.server.security.AuditLog;
import io.capstan.server.security.Caller;
import io.capstan.sql.activity.LockGroup;
import io.capstan.sql.activity.SessionActivity;
import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.activity.Signal;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The open SQL sessions of this node. Many threads call it at once.
public final class NodeSessions {
    /// The most locked keys in one report. The locks of further sessions are left out, and the
    /// reader gets a warning.
    static final int MAX_REPORTED_KEYS = 1_000_000;

    /// Further tasks of index builds are refused, and their sessions run them.
    private static final int MAX_BUILD_TASKS = 4;

    /// The sessions of one node.
    record Report(List<SessionReport> sessions, boolean lacksLocks) {}

    private record OpenSession(SessionActivity activity, Caller caller, SessionSocket socket) {}

    private final String name;
    private final Supplier<NodeId> self;
    private final Optional<AuditLog> audit;
    private final ProcessIds processIds = new ProcessIds(new SecureRandom().nextLong());
    private final SortedSet<NodeId> members = new ConcurrentSkipListSet<>();
    private final Map<Integer, OpenSession> open = new ConcurrentHashMap<>();
    private final NodeStatements statements = new NodeStatements();

    private final Semaphore buildSlots = new Semaphore(MAX_BUILD_TASKS);
    private volatile Function<Bytes, Optional<Bytes>> builder = _ -> Optional.empty();

    /// `self` is not asked before the first connection.
    private volatile Predicate<String> refresh = _ -> false;

    public NodeSessions(String name, Supplier<NodeId> self, Optional<AuditLog> audit) {
        this.name = name;
        this.self = self;
        this.audit = audit;
    }

    public void addMember(NodeId node) {
        members.add(node);
    }

    public NodeStatements statements() {
        return statements;
    }

    String name() {
        return name;
    }

    NodeId id() {
        return self.get();
    }

    int newProcessId() {
        return processIds.next(ProcessIds.slot(id(), members), open::containsKey);
    }

    void add(SessionActivity session, Caller caller, SessionSocket socket) {
        open.put(session.processId(), new OpenSession(session, caller, socket));
    }

    void remove(SessionActivity session) {
        open.remove(session.processId());
    }

    Report report(boolean withLocks) {
        List<SessionReport> sessions = new ArrayList<>();
        int keys = 0;
        boolean lacksLocks = false;
        for (OpenSession session : open.values()) {
            var origin =
                    new SessionReport.Origin(
                            name, session.caller().address(), session.socket().clientPort());
            SessionReport report = session.activity().report(origin, withLocks);
            int itsKeys = report.locks().stream().mapToInt(LockGroup::size).sum();
            boolean fits = keys + itsKeys <= MAX_REPORTED_KEYS;
            sessions.add(fits ? report : report.withoutLocks());
            if (fits) keys += itsKeys;
            else lacksLocks = true;
        }
        return new Report(sessions, lacksLocks);
    }

    /// `sender` is the signal's user, who may be connected to another node.
    Signal.Result deliver(Signal signal, Caller sender) {
        OpenSession session = open.get(signal.processId());
        if (session == null) return Signal.Result.NOT_FOUND;
        Signal.Result result = session.activity().receive(signal);
        if (result == Signal.Result.DELIVERED) {
            if (signal.terminates()) session.socket().terminate();
            else session.socket().cancel();
        }
        audit(signal, sender, result, "of " + session.activity().user() + " on " + name);
        return result;
    }

    void audit(Signal signal, Caller sender, Signal.Result result, String whereabouts) {
        boolean done = result == Signal.Result.DELIVERED;
        String detail =
                (done ? "done: " : "not allowed: ")
                        + (signal.terminates() ? "terminate" : "cancel the statement of")
                        + " session "
                        + signal.processId()
                        + " "
                        + whereabouts;
        AuditLog.Event event = done ? AuditLog.Event.CHANGE : AuditLog.Event.REQUEST_REFUSED;
        audit.ifPresent(log -> log.record(event, sender, detail));
    }

    void refreshWith(Predicate<String> ofDatabase) {
        refresh = ofDatabase;
    }

    /// Returns whether the node now knows the database's latest changes.
    boolean refresh(String database) {
        return refresh.test(database);
    }

    void runBuildTasksWith(Function<Bytes, Optional<Bytes>> ofEngine) {
        builder = ofEngine;
    }

    /// Empty if the task was refused or has failed.
    Optional<Bytes> runBuildTask(Bytes task) {
        if (!buildSlots.tryAcquire()) return Optional.empty();
        try {
            return builder.apply(task);
        } finally {
            buildSlots.release();
        }
    }
}
