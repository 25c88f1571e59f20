package io.capstan.kernel.roles;

import io.capstan.core.access.Role;
import io.capstan.core.access.RoleTimes;
import io.capstan.core.access.Roles;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.wire.RoleCodec;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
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
        int bytes = RoleCodec.encodeAll(after).length();
        if (bytes <= MAX_BYTES) return Optional.empty();
        boolean settles =
                before.all().stream()
                        .anyMatch(role -> isUndo(role) && after.find(role.name()).isEmpty());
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
        List<Role> counted = roles.all().stream().filter(role -> !isUndo(role)).toList();
        SortedMap<String, SortedMap<String, String>> attributes = new TreeMap<>();
        for (Role role : counted) {
            SortedMap<String, String> own = new TreeMap<>(roles.attributes(role.name()));
            if (!withTimes) own.keySet().removeIf(RoleTimes::isTime);
            attributes.put(role.name(), own);
        }
        return RoleCodec.encodeAll(new Roles(counted, attributes)).length();
    }

    private static boolean isUndo(Role role) {
        return role.name().startsWith(Roles.UNDO_PREFIX);
    }
}
