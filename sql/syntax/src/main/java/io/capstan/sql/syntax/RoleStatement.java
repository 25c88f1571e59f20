package io.capstan.sql.syntax;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A statement about the roles of the cluster.
public sealed interface RoleStatement {
    /// CREATE or ALTER of a ROLE, USER or GROUP.
    ///
    /// @param options by their positive names, such as `login`; a flag is `true` or `false`
    /// @param password null if it is not given, and empty for `PASSWORD NULL`
    record Define(
            boolean creates,
            RoleName role,
            Map<String, String> options,
            @Nullable String password,
            List<RoleName> memberOf,
            List<RoleName> members,
            List<RoleName> admins)
            implements RoleStatement {
        @Override
        public String toString() {
            return command() + " " + role.name();
        }
    }

    /// DROP ROLE.
    record Drop(List<RoleName> roles, boolean ifExists) implements RoleStatement {}

    /// `ALTER ROLE name RENAME TO newName`.
    record Rename(String name, String newName) implements RoleStatement {}

    /// `COMMENT ON ROLE`; a null text removes the comment.
    record Comment(String name, @Nullable String text) implements RoleStatement {}

    /// GRANT or REVOKE of roles, or ALTER GROUP. A REVOKE with `adminOption` takes only that.
    record Membership(
            String command,
            boolean grants,
            List<RoleName> roles,
            List<RoleName> members,
            boolean adminOption)
            implements RoleStatement {}

    /// The command tag.
    default String command() {
        return switch (this) {
            case Define define -> define.creates() ? "CREATE ROLE" : "ALTER ROLE";
            case Drop _ -> "DROP ROLE";
            case Rename _ -> "ALTER ROLE";
            case Comment _ -> "COMMENT";
            case Membership change -> change.command();
        };
    }
}
