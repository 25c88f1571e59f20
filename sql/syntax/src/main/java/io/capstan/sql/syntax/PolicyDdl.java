package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE POLICY or ALTER POLICY. What ALTER does not name is null, and stays.
///
/// @param privilege null for all commands
public record PolicyDdl(
        boolean creates,
        ObjectName name,
        boolean isPermissive,
        @Nullable SqlPrivilege privilege,
        @Nullable List<RoleName> roles,
        @Nullable SourceExpr using,
        @Nullable SourceExpr check)
        implements Ddl.Open {
    @Override
    public String command() {
        return creates ? "CREATE POLICY" : "ALTER POLICY";
    }
}
