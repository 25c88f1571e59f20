package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement about roles or privileges.
public sealed interface RoleStatement {
    /// CREATE or ALTER of a ROLE or USER. An option is null if it is not given; an empty password
    /// stands for `PASSWORD NULL`.
    record Define(
            boolean creates,
            String name,
            @Nullable Boolean login,
            @Nullable Boolean superuser,
            @Nullable String password,
            List<String> memberOf)
            implements RoleStatement {
        @Override
        public String toString() {
            return command() + " " + name;
        }
    }

    /// DROP ROLE or DROP USER.
    record Drop(List<String> names, boolean ifExists) implements RoleStatement {}

    /// GRANT or REVOKE of roles.
    record Membership(boolean grants, List<String> roles, List<String> members)
            implements RoleStatement {}

    /// GRANT or REVOKE of privileges, which are in lower case.
    record Privileges(
            boolean grants,
            List<String> privileges,
            Target target,
            List<QualifiedName> objects,
            List<String> roles)
            implements RoleStatement {}

    /// What follows ON.
    enum Target {
        TABLE,
        SEQUENCE,
        TABLES_IN_SCHEMA,
        SCHEMA,
        DATABASE
    }

    /// The command tag.
    default String command() {
        return switch (this) {
            case Define define -> define.creates() ? "CREATE ROLE" : "ALTER ROLE";
            case Drop _ -> "DROP ROLE";
            case Membership change -> change.grants() ? "GRANT ROLE" : "REVOKE ROLE";
            case Privileges change -> change.grants() ? "GRANT" : "REVOKE";
        };
    }
}
