package io.capstan.sql.tentative;

import io.capstan.core.access.RoleTimes;
import io.capstan.core.access.Roles;
import io.capstan.sql.access.SessionRoles;

/// The role that logged in for a tentative transaction. The record can outlast that role, and
/// another one can get its name.
///
/// @param created see [RoleTimes#created]
public record RecordedUser(String name, long created) {
    /// In place of the time, for a name that is no role. In an insecure cluster it means the first
    /// superuser.
    private static final long NO_ROLE = -1;

    public static RecordedUser of(String name, SessionRoles roles) {
        return roles.stored(name).equals(name)
                ? named(name, roles.graph().roles())
                : new RecordedUser(name, NO_ROLE);
    }

    private static RecordedUser named(String name, Roles roles) {
        return new RecordedUser(
                name,
                roles.find(name).isPresent() ? RoleTimes.created(roles, name).value() : NO_ROLE);
    }

    /// Whether its name still means the same user.
    public boolean isAmong(SessionRoles roles) {
        return equals(named(name, roles.graph().roles()));
    }
}
