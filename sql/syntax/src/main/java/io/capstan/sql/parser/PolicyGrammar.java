package io.capstan.sql.parser;

import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.PolicyDdl;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.syntax.Statement;
import org.jspecify.annotations.Nullable;

/// CREATE POLICY, ALTER POLICY, and the actions of ALTER TABLE for row-level security.
final class PolicyGrammar {
    private PolicyGrammar() {}

    static Statement create(Tokens in) {
        in.expect("policy");
        ObjectName name = SchemaObjectGrammar.name(in, SchemaObjectKind.POLICY);
        boolean isPermissive = !in.accept("as") || isPermissive(in);
        String command =
                in.accept("for")
                        ? in.expectAny("all", "select", "insert", "update", "delete")
                        : "all";
        return rest(in, true, name, isPermissive, SqlPrivilege.named(command).orElse(null));
    }

    /// After the policy's name.
    static Statement alter(Tokens in, ObjectName name) {
        return rest(in, false, name, true, null);
    }

    private static boolean isPermissive(Tokens in) {
        int position = in.position();
        String word = NameGrammar.name(in);
        if (word.equals("permissive") || word.equals("restrictive"))
            return word.equals("permissive");
        throw Tokens.error("unrecognized row security option \"" + word + '"', position)
                .withHint("Only PERMISSIVE or RESTRICTIVE policies are supported currently.");
    }

    private static Statement rest(
            Tokens in,
            boolean creates,
            ObjectName name,
            boolean isPermissive,
            @Nullable SqlPrivilege command) {
        return new PolicyDdl(
                creates,
                name,
                isPermissive,
                command,
                in.accept("to") ? RoleGrammar.roles(in) : null,
                in.accept("using") ? in.parenthesized(ExpressionGrammar::withText) : null,
                in.acceptPhrase("with", "check")
                        ? in.parenthesized(ExpressionGrammar::withText)
                        : null);
    }

    /// Null, having read nothing, for any other action.
    static @Nullable AlterAction action(Tokens in) {
        boolean forces = in.at("force") || in.at("no", "force");
        if (!forces && !in.at("enable", "row") && !in.at("disable", "row")) return null;
        boolean on =
                in.acceptAny("force", "enable")
                        || !(in.accept("disable") || in.accept("no", "force"));
        in.expect("row", "level", "security");
        return new AlterAction.SetRowSecurity(forces, on);
    }
}
