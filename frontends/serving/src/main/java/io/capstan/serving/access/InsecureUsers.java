package io.capstan.serving.access;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.wire.RoleCodec;
import io.capstan.serving.session.User;
import java.util.List;
import java.util.Optional;

/// The users of a node without security: anybody may do anything.
public record InsecureUsers() implements Users {
    @Override
    public boolean isSecure() {
        return false;
    }

    @Override
    public Optional<String> denial(User user, RemoteClient client, Grant needed) {
        return Optional.empty();
    }

    @Override
    public Permissions permissions(User user) {
        return new Permissions(List.of(Grant.EVERYTHING));
    }

    @Override
    public Roles roles() {
        return RoleCodec.decodeAll(Optional.empty());
    }

    @Override
    public Promise<NodeOutcome> changeRoles(
            User user, RemoteClient client, List<RoleChange> changes) {
        return Promise.of(
                new Refusal(
                        ErrorCode.PERMISSION_DENIED,
                        "an insecure cluster has no users; start its nodes with --certs"));
    }

    /// It could not be stored, so no password matches it.
    @Override
    public Promise<PasswordVerifier> verifierOf(String password) {
        return Promise.of(new PasswordVerifier(0, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY));
    }

    @Override
    public Optional<KeyOwner> accessKey(String id) {
        return Optional.empty();
    }

    @Override
    public void loginRefused(String name, RemoteClient client, String reason) {}
}
