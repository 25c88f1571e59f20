package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Ddl.ObjectKind;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TypeDdl;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// DROP, TRUNCATE and COMMENT, and the phrases that all statements about objects share.
final class ObjectGrammar {
    private ObjectGrammar() {}

    static Statement drop(Tokens in) {
        in.expect("drop");
        Statement object = SchemaObjectGrammar.drop(in);
        if (object != null) return object;
        ObjectKind kind = kind(in, "DROP");
        boolean concurrently = kind == ObjectKind.INDEX && in.accept("concurrently");
        boolean ifExists = ifExists(in);
        if (kind != ObjectKind.DATABASE) {
            return new Ddl.Drop(
                    kind, in.list(_ -> name(in, kind)), ifExists, cascade(in), concurrently);
        }
        QualifiedName name = name(in, kind);
        // Every drop ends the database's sessions.
        if (in.accept("with") || in.at("(")) {
            in.expect("(");
            in.expect("force");
            in.expect(")");
        }
        return new Ddl.Drop(kind, List.of(name), ifExists, false, false);
    }

    static Statement truncate(Tokens in) {
        in.expect("truncate");
        in.accept("table");
        List<QualifiedName> tables = in.list(NameGrammar::table);
        boolean restart =
                !in.acceptPhrase("continue", "identity") && in.acceptPhrase("restart", "identity");
        return new Ddl.Truncate(tables, restart, cascade(in));
    }

    static Statement comment(Tokens in) {
        in.expect("comment", "on");

        Statement object = SchemaObjectGrammar.comment(in);
        if (object != null) return object;
        if (in.accept("constraint")) {
            String constraint = NameGrammar.name(in);
            in.expect("on");
            if (in.at("domain") && in.following().isName()) {
                in.next();
                return new TypeDdl.CommentOnCheck(
                        NameGrammar.qualified(in), constraint, commentText(in));
            }
            return new Ddl.CommentOnConstraint(
                    NameGrammar.qualified(in), constraint, commentText(in));
        }
        if (!in.accept("column")) {
            ObjectKind kind = kind(in, "COMMENT ON");
            return new Ddl.Comment(kind, name(in, kind), commentText(in));
        }
        int position = in.position();
        List<String> parts = NameGrammar.dotted(in);
        String text = commentText(in);
        if (parts.size() == 1) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "column name must be qualified");
        }
        return new Ddl.CommentOnColumn(
                NameGrammar.fromParts(parts.subList(0, parts.size() - 1), position),
                parts.getLast(),
                text);
    }

    static ObjectKind kind(Tokens in, String verb) {
        refuseOtherKinds(in, verb);
        return in.acceptPhrase("materialized", "view")
                ? ObjectKind.MATERIALIZED_VIEW
                : in.expectConstant(ObjectKind.class);
    }

    /// Refuses the kinds of objects that only PostgreSQL has.
    static void refuseOtherKinds(Tokens in, String verb) {
        String kind =
                switch (in.syntax()) {
                    case "aggregate",
                            "assertion",
                            "cast",
                            "collation",
                            "constraint",
                            "conversion",
                            "domain",
                            "extension",
                            "function",
                            "group",
                            "language",
                            "operator",
                            "owned",
                            "policy",
                            "procedure",
                            "publication",
                            "role",
                            "routine",
                            "rule",
                            "server",
                            "statistics",
                            "subscription",
                            "system",
                            "tablespace",
                            "transform",
                            "trigger",
                            "type",
                            "user" ->
                            in.syntax();
                    case "access",
                            "default",
                            "event",
                            "foreign",
                            "large",
                            "procedural",
                            "text",
                            "trusted" ->
                            in.syntax() + " " + in.following().syntax();
                    default -> null;
                };
        if (kind != null) {
            throw in.unsupported(verb + " " + kind.toUpperCase(Locale.ROOT));
        }
    }

    static QualifiedName name(Tokens in, ObjectKind kind) {
        int position = in.position();
        return isRelation(kind)
                ? NameGrammar.qualified(in)
                : QualifiedName.of(NameGrammar.name(in), position);
    }

    static boolean isRelation(ObjectKind kind) {
        return kind != ObjectKind.SCHEMA && kind != ObjectKind.DATABASE;
    }

    static boolean ifExists(Tokens in) {
        return in.accept("if", "exists");
    }

    static boolean ifNotExists(Tokens in) {
        if (!in.at("if", "not")) return false;
        in.next();
        // To PostgreSQL, NOT IN and its like are one token, which cannot follow IF.
        in.nextIf(!Precedence.isPredicate(in.following()));
        in.expect("exists");
        return true;
    }

    static boolean cascade(Tokens in) {
        return !in.accept("restrict") && in.accept("cascade");
    }

    static @Nullable String commentText(Tokens in) {
        in.expect("is");
        return in.accept("null") ? null : LiteralGrammar.string(in);
    }
}
