package io.capstan.server.security;

import io.capstan.client.net.Address;
import io.capstan.client.net.LocalNode;
import io.capstan.client.net.security.SessionSecret;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.RoleChange;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestPort;
import io.capstan.core.time.HybridTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.AccessKeySealing;
import io.capstan.node.dispatch.AccessControl;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Knows the user of each client of the node, and has every request checked and audited. A client
/// that is not registered here can do nothing.
public final class ClientAccess implements AccessControl {
    /// Changes that await their outcome; beyond it the oldest is audited without one.
    private static final int MAX_OPEN_CHANGES = 1024;

    /// `connection` tells a session's connections apart. `id` is empty for a client in this
    /// process.
    private record Session(
            Caller caller, Optional<ClientId> id, Object connection, HybridTime userCreated) {
        boolean owns(Request request) {
            return id.isEmpty()
                    || (id.get().equals(request.id().client())
                            && (!(request.operation() instanceof Command command)
                                    || id.get().equals(command.tag().id().client())));
        }
    }

    private record Change(Caller caller, AdminOperation operation, List<String> descriptions) {}

    private final RoleCache roles;
    private final AuditLog audit;
    private final Supplier<AccessKeySealing> sealing;
    private final SqlFeedGrants sqlFeeds;

    /// A client may have reached this node under several addresses; its newest login counts.
    private final Map<NodeId, List<Session>> sessions = new ConcurrentHashMap<>();

    private final LinkedHashMap<RequestId, Change> openChanges = new LinkedHashMap<>();

    private volatile Consumer<List<String>> onRolesDropped = _ -> {};

    ClientAccess(RoleCache roles, AuditLog audit, Supplier<AccessKeySealing> sealing) {
        this.sealing = sealing;
        this.roles = roles;
        this.audit = audit;
        this.sqlFeeds = new SqlFeedGrants(roles::current);
    }

    /// `listener` learns of the roles that native clients drop through this node. It must not wait.
    public void onRolesDropped(Consumer<List<String>> listener) {
        onRolesDropped = listener;
    }

    @Override
    public AccessKeySealing sealing() {
        return sealing.get();
    }

    public SqlFeedGrants sqlFeeds() {
        return sqlFeeds;
    }

    /// Holds until the channel closes.
    void register(Caller caller, SessionSecret secret, Channel channel) {
        Session session =
                new Session(
                        caller,
                        Optional.of(secret.clientId()),
                        channel,
                        roles.created(caller.user()));
        sessions.merge(
                secret.endpoint(),
                List.of(session),
                (open, added) -> Stream.concat(open.stream(), added.stream()).toList());
        channel.closeFuture().addListener(_ -> unregister(secret.endpoint(), session));
    }

    private void unregister(NodeId client, Session ended) {
        sessions.computeIfPresent(
                client,
                (_, open) -> {
                    List<Session> left = open.stream().filter(each -> !each.equals(ended)).toList();
                    return left.isEmpty() ? null : left;
                });
    }

    /// The same node, for clients in this process that act as `caller`.
    public LocalNode actingAs(Caller caller, LocalNode node) {
        return new LocalNode() {
            @Override
            public Address address() {
                return node.address();
            }

            @Override
            public EventLoop loop() {
                return node.loop();
            }

            @Override
            public List<EventLoop> sessionLoops() {
                return node.sessionLoops();
            }

            @Override
            public Optional<RequestPort> requestPort() {
                return node.requestPort();
            }

            @Override
            public void connect(NodeId client, Consumer<Bytes> answers) {
                sessions.put(
                        client,
                        List.of(
                                new Session(
                                        caller,
                                        Optional.empty(),
                                        this,
                                        roles.created(caller.user()))));
                node.connect(client, answers);
            }

            @Override
            public void send(NodeId client, Bytes frame) {
                node.send(client, frame);
            }

            @Override
            public void disconnect(NodeId client) {
                node.disconnect(client);
                sessions.remove(client);
            }
        };
    }

    /// Who has sent this request; empty if it came from no client, or its connection has ended.
    public Optional<Caller> sender(Request request) {
        return Optional.ofNullable(sessions.get(request.origin()))
                .map(List::getLast)
                .filter(session -> session.owns(request))
                .map(Session::caller);
    }

    /// For gateways that check permissions themselves. Returns the denial, which is audited; empty
    /// if the user has the grant.
    public Optional<String> denial(Caller caller, Grant needed) {
        if (roles.permissions(caller.user()).filter(held -> held.include(needed)).isPresent())
            return Optional.empty();
        String denial = Permissions.denial(caller.user(), needed);
        audit.record(AuditLog.Event.REQUEST_REFUSED, caller, denial);
        return Optional.of(denial);
    }

    @Override
    public Optional<Refusal> refusal(Request request, Catalog catalog) {
        List<Session> logins = sessions.get(request.origin());
        if (logins == null)
            return Refusal.refused(
                    ErrorCode.NOT_READY, "the request's connection has ended; retry");
        Session session = logins.getLast();
        Optional<Refusal> refusal = decide(session, request, catalog);
        if (refusal.isPresent()) {
            if (refusal.get().code() == ErrorCode.PERMISSION_DENIED)
                audit.record(
                        AuditLog.Event.REQUEST_REFUSED, session.caller(), refusal.get().message());
        } else if (request.operation() instanceof AdminOperation operation) {
            // Its client may be gone by the time of the outcome.
            List<String> descriptions =
                    new ChangeDescriptions(catalog, request.shard()).of(operation);
            Change earlier =
                    openChanges.put(
                            request.id(), new Change(session.caller(), operation, descriptions));
            if (earlier != null && !earlier.operation().equals(operation))
                auditChange(earlier, "unknown");
            auditChange(new Change(session.caller(), operation, descriptions), "started");
            if (openChanges.size() > MAX_OPEN_CHANGES)
                auditChange(openChanges.pollFirstEntry().getValue(), "unknown");
        }
        return refusal;
    }

    @Override
    public String user(NodeId client) {
        List<Session> logins = sessions.get(client);
        if (logins == null) return "";
        Caller caller = logins.getLast().caller();
        return caller.equals(Caller.INTERNAL) ? "" : caller.user();
    }

    @Override
    public boolean allowsAttestations(NodeId client, Optional<ClientId> named, TableEntry table) {
        List<Session> logins = sessions.get(client);
        if (logins == null) return false;
        Session session = logins.getLast();
        String user = session.caller().user();
        Optional<Permissions> permissions = roles.permissions(user);
        if (permissions.isEmpty()) return false;
        boolean isOwn = named.isEmpty() || session.id().isEmpty() || named.equals(session.id());
        Optional<String> denial =
                RequestRules.attestationDenial(user, permissions.get(), table.name(), isOwn);
        denial.ifPresent(
                why -> audit.record(AuditLog.Event.REQUEST_REFUSED, session.caller(), why));
        return denial.isEmpty();
    }

    private Optional<Refusal> decide(Session session, Request request, Catalog catalog) {
        String user = session.caller().user();
        Optional<Permissions> permissions = roles.permissions(user);
        if (permissions.isEmpty())
            return denied(user + " is no longer a user; log in as another one");
        if (session.connection() instanceof Channel channel
                && !session.userCreated().equals(roles.created(user))) {
            var _ = channel.close();
            return Refusal.refused(
                    ErrorCode.NOT_READY,
                    "the connection is that of an earlier user " + user + "; log in again");
        }
        if (!session.owns(request))
            return denied("the request has the id of another session; use your own");
        return new RequestRules(user, permissions.get(), catalog, request, sqlFeeds, roles)
                .refusal();
    }

    private static Optional<Refusal> denied(String why) {
        return Optional.of(new Refusal(ErrorCode.PERMISSION_DENIED, why));
    }

    @Override
    public void finished(Request request, NodeOutcome outcome) {
        Change change =
                request.operation() instanceof AdminOperation
                        ? openChanges.remove(request.id())
                        : null;
        if (change == null) return;
        if (outcome instanceof Outcome.Done
                && change.operation() instanceof AdminOperation.ChangeRoles all
                && change.caller().port().equals("native"))
            onRolesDropped.accept(
                    all.changes().stream()
                            .filter(RoleChange.Drop.class::isInstance)
                            .map(RoleChange::role)
                            .toList());
        auditChange(
                change,
                switch (outcome) {
                    case Outcome.Done _ -> "done";
                    case Refusal refused -> "refused with " + refused.code();
                    case Outcome.Redirected _, Outcome.Unknown _ -> "unknown";
                });
    }

    private void auditChange(Change change, String outcome) {
        for (String part : change.descriptions())
            audit.record(AuditLog.Event.CHANGE, change.caller(), outcome + ": " + part);
    }

    @Override
    public void catalogUpdated(Catalog catalog) {
        boolean wasLoaded = roles.isLoaded();
        roles.update(catalog);
        if (!wasLoaded && roles.isLoaded()) audit.open();
    }
}
