package io.capstan.core.access;

import java.util.List;
import java.util.Optional;

/// A named set of grants, which includes those of the roles in `memberOf`. A user is a role that
/// can log in.
public record Role(
        String name,
        boolean canLogIn,
        Optional<PasswordVerifier> password,
        List<String> memberOf,
        List<Grant> grants) {
    public Role {
        memberOf = List.copyOf(memberOf);
        grants = List.copyOf(grants);
    }

    public Role withLogin(boolean allowed) {
        return new Role(name, allowed, password, memberOf, grants);
    }

    public Role withPassword(Optional<PasswordVerifier> verifier) {
        return new Role(name, canLogIn, verifier, memberOf, grants);
    }

    public Role withMemberOf(List<String> roles) {
        return new Role(name, canLogIn, password, roles, grants);
    }

    public Role withGrants(List<Grant> all) {
        return new Role(name, canLogIn, password, memberOf, all);
    }
}
