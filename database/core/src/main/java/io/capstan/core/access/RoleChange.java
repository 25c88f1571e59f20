package io.capstan.core.access;

import java.util.Optional;

/// One change of a user or role.
public sealed interface RoleChange {
    String role();

    record Create(String role, boolean canLogIn) implements RoleChange {}

    /// Also ends all memberships in the role.
    record Drop(String role, boolean ifExists) implements RoleChange {}

    record SetLogin(String role, boolean canLogIn) implements RoleChange {}

    /// Without a password, only a certificate proves the user.
    record SetPassword(String role, Optional<PasswordVerifier> password) implements RoleChange {}

    /// Sets or removes one of the [Roles#attributes]. It needs cluster version 12.
    record SetAttribute(String role, String name, Optional<String> value) implements RoleChange {}

    record AddGrant(String role, Grant grant) implements RoleChange {}

    /// Also removes the narrower grants of the same privilege.
    record RemoveGrant(String role, Grant grant) implements RoleChange {}

    /// Leaves the narrower grants.
    record RemoveExactGrant(String role, Grant grant) implements RoleChange {}

    record AddMembership(String role, String memberOf) implements RoleChange {}

    record RemoveMembership(String role, String memberOf) implements RoleChange {}
}
