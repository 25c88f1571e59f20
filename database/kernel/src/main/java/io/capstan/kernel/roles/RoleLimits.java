package io.capstan.kernel.roles;

import io.capstan.core.access.RoleHistory;
import io.capstan.core.access.Roles;
import io.capstan.core.compat.ReleasedRoles;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.wire.RoleCodec;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The sizes of the row with all roles. The times of grants and the records for an undo each have
/// room of their own.
public final class RoleLimits {
    private static final int MAX_BYTES = 512 << 10;
    private static final int MAX_BYTES_WITH_TIMES = 896 << 10;

    private RoleLimits() {}

    /// Why the roles cannot become `after`. What shrinks them or settles a transaction only has to
    /// fit into a row.
    public static Optional<String> problem(Roles before, Roles after) {
        int bytes = bytes(after);
        if (bytes <= MAX_BYTES) return Optional.empty();
        boolean settles =
                !after.history()
                        .undecided()
                        .keySet()
                        .containsAll(before.history().undecided().keySet());
        for (boolean withTimes : List.of(false, true)) {
            int limit = withTimes ? MAX_BYTES_WITH_TIMES : MAX_BYTES;
            if (!settles && bytes(after, withTimes) > Math.max(limit, bytes(before, withTimes)))
                return Optional.of(
                        "users and grants would exceed "
                                + limit
                                + " bytes; drop some, or share grants through roles");
        }
        return bytes <= RequestLimits.MAX_VALUE_BYTES
                ? Optional.empty()
                : Optional.of(
                        "there is no room to undo so many changes of roles; make fewer in one transaction");
    }

    private static int bytes(Roles roles, boolean withTimes) {
        return bytes(
                roles.withHistory(
                        withTimes
                                ? new RoleHistory(roles.history().times(), new TreeMap<>())
                                : RoleHistory.NONE));
    }

    /// Clients and backups get the released form, so that must fit too.
    private static int bytes(Roles roles) {
        int released = ReleasedRoles.encode(roles).length();
        return roles.history().equals(RoleHistory.NONE)
                ? released
                : Math.max(released, RoleCodec.encodeAll(roles).length());
    }
}
