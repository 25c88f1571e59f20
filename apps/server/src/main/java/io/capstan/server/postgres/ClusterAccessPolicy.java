package io.capstan.server.postgres;

import io.capstan.client.Requester;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.LocalNode;
import io.capstan.client.net.security.Passwords;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.field.Fields;
import io.capstan.core.trace.TraceContext;
import io.capstan.server.security.AuditLog;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.access.SessionRoles;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.WaitLimit;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Gives one SQL session the node's roles and audit log.
record ClusterAccessPolicy(NodeSecurity security, Caller caller, LocalNode node)
        implements AccessPolicy {
    private static final long POLL_NANOS = 20_000_000;
    private static final int MAX_POLLS = 500;

    /// What psql's `\password` sends.
    private static final Pattern VERIFIER =
            Pattern.compile("SCRAM-SHA-256\\$(\\d{1,9}):([^$]+)\\$([^:]+):(.+)");

    @Override
    public Roles roles() {
        return security.roles().current();
    }

    @Override
    public void catchUp(WaitLimit limit) {
        try (CapstanClient client = clientOf(Caller.INTERNAL, Fields.NONE)) {
            for (int polls = 0; polls < MAX_POLLS; polls++) {
                if (areSame(client.roles(), roles())) return;
                limit.check();
                LockSupport.parkNanos(POLL_NANOS);
            }
        } catch (CapstanException e) {
            throw new SqlException(
                    SqlState.CANNOT_CONNECT_NOW, "the roles cannot be read: " + e.getMessage());
        }
        throw new SqlException(
                SqlState.CANNOT_CONNECT_NOW,
                "this node has not received the latest roles; retry, or use another node");
    }

    /// A client gets the roles without their history.
    private static boolean areSame(Roles one, Roles other) {
        return List.copyOf(one.all()).equals(List.copyOf(other.all()))
                && one.all().stream()
                        .map(Role::name)
                        .allMatch(name -> one.attributes(name).equals(other.attributes(name)));
    }

    /// Its requests take the node's request port, so they can have fields at every cluster version.
    private CapstanClient clientOf(Caller actor, Fields fields) {
        return CapstanClient.builder()
                .requester(() -> new Requester("", false, fields))
                .buildFor(security.access().actingAs(actor, node), () -> TraceContext.NONE);
    }

    @Override
    public void auditRefusal(String description) {
        security.audit().record(AuditLog.Event.REQUEST_REFUSED, caller, description);
    }

    @Override
    public void change(List<RoleChange> changes, Fields fields) {
        try (CapstanClient client = clientOf(actor(), fields)) {
            client.changeRoles(changes);
        } catch (CapstanException e) {
            throw new SqlException(
                    e.code()
                            .map(SessionRoles::stateOf)
                            .orElse(SqlState.TRANSACTION_RESOLUTION_UNKNOWN),
                    String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void settle(List<RoleChange> changes, Fields fields) {
        new ClusterAccessPolicy(security, Caller.INTERNAL, node).change(changes, fields);
    }

    /// The cluster knows neither CREATEROLE nor SET ROLE, so the node acts for such a user.
    private Caller actor() {
        if (security.roles()
                .permissions(caller.user())
                .filter(held -> held.include(Grant.EVERYTHING))
                .isPresent()) return caller;
        auditSchemaChange("a change of roles");
        return Caller.INTERNAL;
    }

    @Override
    public PasswordVerifier verifier(String password) {
        if (password.matches("md5\\p{XDigit}{32}"))
            throw SqlException.unsupported("an MD5 password").withHint("Use SCRAM-SHA-256.");
        Matcher given = VERIFIER.matcher(password);
        try {
            return given.matches()
                    ? new PasswordVerifier(
                            Integer.parseInt(given.group(1)),
                            decode(given.group(2)),
                            decode(given.group(3)),
                            decode(given.group(4)))
                    : Passwords.verifier(password);
        } catch (IllegalArgumentException e) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "invalid password: " + e.getMessage());
        }
    }

    private static Bytes decode(String base64) {
        return Bytes.wrap(Base64.getDecoder().decode(base64));
    }

    @Override
    public void auditSchemaChange(String description) {
        security.audit().record(AuditLog.Event.CHANGE, caller, "started: " + description);
    }
}
