package io.capstan.sql.parser;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.RoleStatement;
import io.capstan.sql.syntax.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// CREATE, ALTER and DROP of roles, and the names of roles in other statements.
final class RoleGrammar {
    private static final List<String> FLAGS =
            List.of(
                    "login",
                    "superuser",
                    "inherit",
                    "createdb",
                    "createrole",
                    "replication",
                    "bypassrls");

    private RoleGrammar() {}

    static boolean isAt(Tokens in) {
        return in.atAny("grant", "revoke", "reassign")
                || in.at("drop", "owned")
                || in.at("alter", "large")
                || in.at("alter", "default")
                || (in.at("comment", "on") && in.isFollowingBefore("role"))
                || (in.atAny("create", "alter", "drop")
                        && List.of("role", "user", "group").contains(in.following().syntax()));
    }

    static Statement statement(Tokens in) {
        if (in.atAny("grant", "revoke", "reassign")
                || in.at("drop", "owned")
                || in.at("alter", "large")
                || in.at("alter", "default")) return GrantGrammar.statement(in);
        if (in.accept("comment", "on")) {
            in.expect("role");
            return new Command.ChangeRoles(
                    new RoleStatement.Comment(NameGrammar.name(in), ObjectGrammar.commentText(in)));
        }
        String verb = in.next().syntax();
        String noun = in.next().syntax();
        if (noun.equals("user") && (in.at("mapping", "for") || in.at("mapping", "if")))
            throw in.unsupported("USER MAPPING");
        if (verb.equals("alter") && StoredSettingGrammar.isAtRole(in))
            return StoredSettingGrammar.ofRole(in);
        return new Command.ChangeRoles(
                switch (verb) {
                    case "create" ->
                            define(in, RoleName.of(newName(in)), true, noun.equals("user"));
                    case "alter" -> alter(in);
                    default -> drop(in);
                });
    }

    static RoleName role(Tokens in) {
        if (in.acceptAny("current_user", "current_role")) return RoleName.CURRENT_USER;
        if (in.accept("session_user")) return new RoleName(RoleName.Kind.SESSION_USER, "");
        if (in.current().value().equals("none")) throw reserved(in);
        return RoleName.of(in.nextIf(in.current().isNonReserved()).value());
    }

    static List<RoleName> roles(Tokens in) {
        return in.list(RoleGrammar::role);
    }

    private static String newName(Tokens in) {
        if (in.atAny("current_user", "current_role", "session_user"))
            throw SqlErrors.of(
                            SqlState.RESERVED_NAME,
                            "%s cannot be used as a role name here",
                            in.syntax().toUpperCase(Locale.ROOT))
                    .at(in.position());
        if (in.current().value().equals("public")) throw reserved(in);
        return role(in).name();
    }

    private static SqlException reserved(Tokens in) {
        return SqlErrors.of(
                        SqlState.RESERVED_NAME,
                        "role name \"%s\" is reserved",
                        in.current().value())
                .at(in.position());
    }

    private static RoleStatement alter(Tokens in) {
        if (in.following().syntax().equals("rename")) {
            String name = newName(in);
            in.expect("rename", "to");
            return new RoleStatement.Rename(name, newName(in));
        }
        RoleName role = role(in);
        if (!in.atAny("add", "drop")) return define(in, role, false, false);
        boolean adds = in.next().syntax().equals("add");
        in.expect("user");
        return new RoleStatement.Membership("ALTER ROLE", adds, List.of(role), roles(in), false);
    }

    private static RoleStatement define(Tokens in, RoleName role, boolean creates, boolean isUser) {
        Map<String, String> options = new LinkedHashMap<>();
        Map<String, List<RoleName>> lists = new LinkedHashMap<>();
        in.accept("with");
        while (!in.atStatementEnd()) {
            int position = in.position();
            boolean repeated;
            if (in.at("user") || (creates && in.atAny("in", "role", "admin"))) {
                String word = in.next().syntax();
                if (word.equals("in")) in.expectAny("role", "group");
                repeated = lists.put(word.equals("user") ? "role" : word, roles(in)) != null;
            } else {
                Map.Entry<String, String> option = option(in);
                repeated = options.put(option.getKey(), option.getValue()) != null;
            }
            if (repeated) throw Tokens.error("conflicting or redundant options", position);
        }
        if (isUser) options.putIfAbsent("login", "true");
        String password = options.remove("password");
        return new RoleStatement.Define(
                creates,
                role,
                options,
                password,
                lists.getOrDefault("in", List.of()),
                lists.getOrDefault("role", List.of()),
                lists.getOrDefault("admin", List.of()));
    }

    private static Map.Entry<String, String> option(Tokens in) {
        in.refuse("unencrypted", "UNENCRYPTED PASSWORD");
        if (in.accept("password") || in.acceptPhrase("encrypted", "password"))
            return Map.entry("password", in.accept("null") ? "" : LiteralGrammar.string(in));
        if (in.acceptPhrase("valid", "until"))
            return Map.entry("valid until", LiteralGrammar.string(in));
        if (in.acceptPhrase("connection", "limit"))
            return Map.entry(
                    "connection limit",
                    (in.accept("-") ? "-" : "") + in.nextIf(in.at(Token.Kind.INTEGER)).value());
        if (in.accept("sysid"))
            return Map.entry("sysid", in.nextIf(in.at(Token.Kind.INTEGER)).value());
        int position = in.position();
        String word =
                in.nextIf(
                                in.at("inherit")
                                        || (in.current().isName()
                                                && in.current().keyword() == null))
                        .value();
        boolean negated = word.startsWith("no");
        String flag = negated ? word.substring(2) : word;
        if (!FLAGS.contains(flag))
            throw Tokens.error("unrecognized role option \"" + word + '"', position);
        return Map.entry(flag, Boolean.toString(!negated));
    }

    private static RoleStatement drop(Tokens in) {
        boolean ifExists = in.accept("if", "exists");
        return new RoleStatement.Drop(roles(in), ifExists);
    }
}
