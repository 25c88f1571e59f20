package io.capstan.server.postgres;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.LocalNode;
import io.capstan.client.net.security.Passwords;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.trace.TraceContext;
import io.capstan.server.security.AuditLog;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.access.SessionRoles;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Gives one SQL session the node's roles and audit log.
record ClusterAccessPolicy(NodeSecurity security, Caller caller, LocalNode node)
        implements AccessPolicy {
    /// What psql's `\password` sends.
    private static final Pattern VERIFIER =
            Pattern.compile("SCRAM-SHA-256\\$(\\d{1,9}):([^$]+)\\$([^:]+):(.+)");

    @Override
    public Roles roles() {
        return security.roles().current();
    }

    @Override
    public void auditRefusal(String description) {
        security.audit().record(AuditLog.Event.REQUEST_REFUSED, caller, description);
    }

    @Override
    public void change(List<RoleChange> changes) {
        try (CapstanClient client =
                CapstanClient.builder()
                        .buildFor(
                                security.access().actingAs(actor(), node),
                                () -> TraceContext.NONE)) {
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
    public void settle(List<RoleChange> changes) {
        new ClusterAccessPolicy(security, Caller.INTERNAL, node).change(changes);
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
