package io.capstan.sql.parser;

import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.RoleStatement;
import io.capstan.sql.syntax.Statement;
import java.util.List;

/// CREATE, ALTER and DROP of roles, GRANT and REVOKE.
final class RoleGrammar {
    private RoleGrammar() {}

    static boolean isAt(Tokens in) {
        return in.atAny("grant", "revoke")
                || (in.atAny("create", "alter", "drop")
                        && List.of("role", "user").contains(in.following().syntax()));
    }

    static Statement statement(Tokens in) {
        String verb = in.next().syntax();
        boolean isUser =
                !verb.equals("grant")
                        && !verb.equals("revoke")
                        && in.next().syntax().equals("user");
        if (verb.equals("alter") && StoredSettingGrammar.isAtRole(in))
            return StoredSettingGrammar.ofRole(in);
        RoleStatement statement =
                switch (verb) {
                    case "create", "alter" -> define(in, verb.equals("create"), isUser);
                    case "drop" -> drop(in);
                    default -> grant(in, verb.equals("grant"));
                };
        if (!in.atStatementEnd()) throw in.unsupported("this option of " + statement.command());
        return new Command.ChangeRoles(statement);
    }

    private static RoleStatement define(Tokens in, boolean creates, boolean isUser) {
        Boolean login = (isUser && creates) ? true : null;
        String name = role(in);
        Boolean superuser = null;
        String password = null;
        List<String> memberOf = List.of();
        in.accept("with");
        while (true) {
            if (acceptWord(in, "login")) login = true;
            else if (acceptWord(in, "nologin")) login = false;
            else if (acceptWord(in, "superuser")) superuser = true;
            else if (acceptWord(in, "nosuperuser")) superuser = false;
            else if (in.accept("password") || in.accept("encrypted", "password"))
                password = in.accept("null") ? "" : LiteralGrammar.string(in);
            else if (creates && in.accept("in", "role")) memberOf = in.list(RoleGrammar::role);
            else if (!acceptWord(
                    in, "inherit", "nocreatedb", "nocreaterole", "noreplication", "nobypassrls"))
                return new RoleStatement.Define(
                        creates, name, login, superuser, password, memberOf);
        }
    }

    /// Most options of a role are not keywords.
    private static boolean acceptWord(Tokens in, String... words) {
        boolean found = List.of(words).contains(in.current().value());
        if (found) NameGrammar.label(in);
        return found;
    }

    private static RoleStatement drop(Tokens in) {
        boolean ifExists = in.accept("if", "exists");
        return new RoleStatement.Drop(in.list(RoleGrammar::role), ifExists);
    }

    private static RoleStatement grant(Tokens in, boolean grants) {
        String preposition = grants ? "to" : "from";
        List<String> granted =
                in.accept("all", "privileges") ? List.of("all") : in.list(NameGrammar::label);
        in.refuse("(", "a privilege on columns");
        in.refuse("option", "REVOKE ... OPTION FOR");
        if (in.accept(preposition))
            return new RoleStatement.Membership(grants, granted, in.list(RoleGrammar::role));
        in.expect("on");
        RoleStatement.Target target = target(in);
        List<QualifiedName> objects = in.list(NameGrammar::qualified);
        if (!in.atStatementEnd() && !in.atAny("to", "from"))
            throw in.unsupported("a privilege on this kind of object");
        in.expect(preposition);
        return new RoleStatement.Privileges(
                grants, granted, target, objects, in.list(RoleGrammar::role));
    }

    private static RoleStatement.Target target(Tokens in) {
        if (in.accept("all", "tables")) {
            in.expect("in", "schema");
            return RoleStatement.Target.TABLES_IN_SCHEMA;
        }
        in.refuse("all", "a privilege on all objects of this kind");
        return in.atAny("table", "sequence", "schema", "database")
                ? in.expectConstant(RoleStatement.Target.class)
                : RoleStatement.Target.TABLE;
    }

    private static String role(Tokens in) {
        in.refuseAny("the role", "current_user", "current_role", "session_user", "all");
        if (in.current().value().equals("public")) throw in.unsupported("the role PUBLIC");
        return NameGrammar.name(in);
    }
}
