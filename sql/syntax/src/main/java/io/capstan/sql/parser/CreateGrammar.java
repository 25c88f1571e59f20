package io.capstan.sql.parser;

import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Ddl.Persistence;
import io.capstan.sql.syntax.IndexElement;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.SourceExpr;
import io.capstan.sql.syntax.Statement;
import java.util.ArrayList;
import java.util.List;

/// CREATE of a table, index, view, sequence, schema or database.
final class CreateGrammar {
    private CreateGrammar() {}

    static Statement create(Tokens in) {
        in.expect("create");
        if (in.accept("extension")) {
            return SchemaObjectGrammar.extension(in);
        }
        boolean orReplace = in.acceptPhrase("or", "replace");
        Statement object = SchemaObjectGrammar.create(in, orReplace);
        if (object != null) return object;
        Persistence persistence = TableGrammar.persistence(in);
        if (!orReplace && in.at("materialized"))
            return ViewGrammar.createMaterialized(in, persistence);
        ObjectGrammar.refuseOtherKinds(in, "CREATE");
        if (!orReplace && in.accept("table")) {
            return TableGrammar.create(in, persistence);
        }
        if (orReplace || in.atAny("view", "recursive")) {
            return ViewGrammar.create(in, orReplace, persistence);
        }
        if (persistence != Persistence.PERMANENT && !in.at("sequence")) {
            throw in.syntaxError();
        }
        return switch (in.syntax()) {
            case "sequence" -> sequence(in, persistence);
            case "schema" -> schema(in);
            case "database" -> database(in);
            default -> index(in);
        };
    }

    private static Statement index(Tokens in) {
        boolean unique = in.accept("unique");
        in.expect("index");
        boolean concurrently = in.accept("concurrently");
        boolean ifNotExists = ObjectGrammar.ifNotExists(in);
        String name = ifNotExists || !in.at("on") ? NameGrammar.name(in) : null;
        in.expect("on");
        QualifiedName table = NameGrammar.table(in);
        String method = in.accept("using") ? NameGrammar.name(in) : "btree";
        List<IndexElement> elements = in.parenthesizedList(SortGrammar::indexElement);
        List<String> include =
                in.accept("include")
                        ? in.parenthesizedList(CreateGrammar::includedColumn)
                        : List.of();
        boolean nullsNotDistinct = ConstraintGrammar.nullsNotDistinct(in);
        List<Option> options = OptionGrammar.with(in);
        if (in.accept("tablespace")) TableGrammar.defaultTablespace(in);
        SourceExpr where = in.accept("where") ? ExpressionGrammar.withText(in) : null;
        return new Ddl.CreateIndex(
                name,
                table,
                unique,
                ifNotExists,
                concurrently,
                method,
                elements,
                include,
                nullsNotDistinct,
                options,
                where);
    }

    private static String includedColumn(Tokens in) {
        Token first = in.current();
        IndexElement element = SortGrammar.indexElement(in);
        String column = element.column();
        if (column == null || !in.textSince(first).equals(element.key().text())) {
            throw new UnsupportedSyntaxException(
                    "INCLUDE of anything but a plain column", first.position());
        }
        return column;
    }

    private static Statement sequence(Tokens in, Persistence persistence) {
        in.expect("sequence");
        boolean ifNotExists = ObjectGrammar.ifNotExists(in);
        QualifiedName name = TableGrammar.newName(in, persistence);
        return new Ddl.CreateSequence(
                name,
                ifNotExists,
                persistence,
                in.atElementEnd() ? List.of() : SequenceGrammar.options(in));
    }

    private static Statement schema(Tokens in) {
        in.expect("schema");
        boolean ifNotExists = ObjectGrammar.ifNotExists(in);
        String name = in.at("authorization") ? "" : NameGrammar.name(in);
        RoleName owner = in.accept("authorization") ? RoleGrammar.role(in) : null;
        return new Ddl.CreateSchema(
                name, ifNotExists, TableGrammar.schemaElements(in, ifNotExists), owner);
    }

    private static Statement database(Tokens in) {
        in.expect("database");
        String name = NameGrammar.name(in);
        in.accept("with");
        List<Option> options = new ArrayList<>();
        while (!in.atStatementEnd()) {
            in.add(options, databaseOption(in));
        }
        return new Ddl.CreateDatabase(name, List.copyOf(options));
    }

    private static Option databaseOption(Tokens in) {
        int position = in.position();
        String name;
        if (in.acceptPhrase("connection", "limit")) {
            name = "connection_limit";
        } else {
            name =
                    in.current().keyword() == null
                            ? NameGrammar.name(in)
                            : in.expectAny(
                                    "encoding", "location", "owner", "tablespace", "template");
        }
        in.accept("=");
        return OptionGrammar.option(
                name, in.accept("default") ? null : LiteralGrammar.settingValue(in), position);
    }
}
