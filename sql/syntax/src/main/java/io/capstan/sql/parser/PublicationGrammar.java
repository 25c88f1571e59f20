package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.PublicationDdl;
import io.capstan.sql.syntax.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE PUBLICATION and ALTER PUBLICATION.
final class PublicationGrammar {
    private PublicationGrammar() {}

    static Statement create(Tokens in) {
        in.expect("publication");
        String name = NameGrammar.name(in);
        boolean hasMembers = in.accept("for");
        boolean isForAllTables = hasMembers && in.acceptPhrase("all", "tables");
        return new PublicationDdl.Create(
                name,
                isForAllTables,
                hasMembers && !isForAllTables ? members(in) : PublicationDdl.Members.NONE,
                OptionGrammar.with(in));
    }

    /// After the publication's name.
    static Statement alter(Tokens in, ObjectName name) {
        PublicationDdl.Change change = in.expectConstant(PublicationDdl.Change.class);
        return change == PublicationDdl.Change.SET && in.at("(")
                ? new PublicationDdl.SetOptions(name, OptionGrammar.assignments(in))
                : new PublicationDdl.ChangeMembers(name, change, members(in));
    }

    /// A name without TABLE or TABLES IN SCHEMA is of the same kind as the one before it.
    private static PublicationDdl.Members members(Tokens in) {
        List<PublicationDdl.Table> tables = new ArrayList<>();
        List<String> schemas = new ArrayList<>();
        if (!in.at("table") && !in.at("tables", "in")) throw withoutKind(in);
        boolean isSchema = false;
        do {
            if (in.accept("table")) {
                isSchema = false;
                in.add(tables, table(in));
            } else if (in.accept("tables", "in")) {
                isSchema = true;
                in.expect("schema");
                in.add(schemas, in.accept("current_schema") ? "" : NameGrammar.name(in));
            } else if (isSchema) {
                in.add(schemas, furtherSchema(in));
            } else if (in.at("current_schema")) {
                throw Tokens.error("invalid table name", in.position());
            } else {
                in.add(tables, table(in));
            }
        } while (in.accept(","));
        return new PublicationDdl.Members(List.copyOf(tables), List.copyOf(schemas));
    }

    private static SqlException withoutKind(Tokens in) {
        int position = in.position();
        var _ = furtherName(in);
        if (!in.atStatementEnd() && !in.atAny(",", "with")) return in.syntaxError();
        return Tokens.error("invalid publication object list", position)
                .withDetail(
                        "One of TABLE or TABLES IN SCHEMA must be specified before a standalone table or schema name.");
    }

    private static PublicationDdl.Table table(Tokens in) {
        return new PublicationDdl.Table(
                NameGrammar.table(in),
                NameGrammar.optionalColumns(in),
                in.accept("where") ? in.parenthesized(ExpressionGrammar::expression) : null);
    }

    /// Null for CURRENT_SCHEMA.
    private static PublicationDdl.@Nullable Table furtherName(Tokens in) {
        return in.accept("current_schema") ? null : table(in);
    }

    private static String furtherSchema(Tokens in) {
        int position = in.position();
        PublicationDdl.Table named = furtherName(in);
        if (named == null) return "";
        if (named.filter() != null)
            throw Tokens.error("WHERE clause not allowed for schema", position);
        if (!named.columns().isEmpty())
            throw Tokens.error("column specification not allowed for schema", position);
        if (named.name().schema() != null || named.name().only())
            throw Tokens.error("invalid schema name", position);
        return named.name().name();
    }
}
