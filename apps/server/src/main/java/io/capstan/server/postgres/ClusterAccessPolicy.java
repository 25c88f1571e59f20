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
import io.capstan.core.request.ErrorCode;
import io.capstan.core.trace.TraceContext;
import io.capstan.server.security.AuditLog;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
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
    public void require(Grant needed) {
        Optional<String> denial = security.access().denial(caller, needed);
        if (denial.isPresent())
            throw new SqlException(
                    SqlState.INSUFFICIENT_PRIVILEGE, "permission denied: " + denial.get());
    }

    @Override
    public void change(List<RoleChange> changes) {
        try (CapstanClient client =
                CapstanClient.builder()
                        .buildFor(
                                security.access().actingAs(caller, node),
                                () -> TraceContext.NONE)) {
            client.changeRoles(changes);
        } catch (CapstanException e) {
            throw new SqlException(
                    e.code()
                            .map(ClusterAccessPolicy::state)
                            .orElse(SqlState.TRANSACTION_RESOLUTION_UNKNOWN),
                    String.valueOf(e.getMessage()));
        }
    }

    private static SqlState state(ErrorCode code) {
        return switch (code) {
            case PERMISSION_DENIED -> SqlState.INSUFFICIENT_PRIVILEGE;
            case UNKNOWN_ROLE -> SqlState.UNDEFINED_OBJECT;
            case ROLE_EXISTS -> SqlState.DUPLICATE_OBJECT;
            case MALFORMED, VALUE_TOO_LARGE -> SqlState.INVALID_PARAMETER_VALUE;
            default -> SqlState.CANNOT_CONNECT_NOW;
        };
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
