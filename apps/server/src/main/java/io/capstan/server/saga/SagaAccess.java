package io.capstan.server.saga;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Request;
import io.capstan.saga.engine.port.Grants;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import java.util.List;
import java.util.Optional;

/// Says who has sent a request, whose sagas that user has, and what their steps may do. In an
/// insecure cluster everybody is `root`.
record SagaAccess(Optional<NodeSecurity> security) implements Grants {
    /// Empty if its connection has ended.
    Optional<Caller> sender(Request request) {
        return security.isEmpty()
                ? Optional.of(Caller.INTERNAL)
                : security.get().access().sender(request);
    }

    @Override
    public Permissions of(String user) {
        if (security.isEmpty()) return new Permissions(List.of(Grant.EVERYTHING));
        return security.get().roles().permissions(user).orElse(new Permissions(List.of()));
    }

    /// The only owner whose sagas the caller may see and control; empty if it has all.
    Optional<String> onlyOwner(Caller caller) {
        return of(caller.user()).include(Grant.EVERYTHING)
                ? Optional.empty()
                : Optional.of(caller.user());
    }

    void audit(Caller caller, String what, NodeOutcome outcome) {
        security.ifPresent(secure -> secure.audit().recordChange(caller, what, outcome));
    }
}
