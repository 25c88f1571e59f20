package io.capstan.sql.parser;

import io.capstan.sql.syntax.ColumnDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Ddl.Persistence;
import io.capstan.sql.syntax.IndexElement;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SourceExpr;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TableConstraint;
import java.util.ArrayList;
import java.util.List;

/// CREATE of a table, index, view, sequence, schema or database.
final class CreateGrammar {
    private CreateGrammar() {}

    static Statement create(Tokens in) {
        in.expect("create");
        if (in.accept("extension")) {
            return NoEffectGrammar.createExtension(in);
        }
        boolean orReplace = in.acceptPhrase("or", "replace");
        Persistence persistence = persistence(in);
        ObjectGrammar.refuseOtherKinds(in, "CREATE");
        if (!orReplace && in.accept("table")) {
            return table(in, persistence);
        }
        if (persistence != Persistence.PERMANENT) {
            in.refuseAny("CREATE " + persistence, "view", "sequence");
            throw in.syntaxError();
        }
        if (orReplace || in.at("view")) {
            return view(in, orReplace);
        }
        return switch (in.syntax()) {
            case "sequence" -> sequence(in);
            case "schema" -> schema(in);
            case "database" -> database(in);
            default -> index(in);
        };
    }

    private static Persistence persistence(Tokens in) {
        if (in.acceptAny("local", "global") || in.atAny("temp", "temporary")) {
            in.expectAny("temp", "temporary");
            return Persistence.TEMPORARY;
        }
        return in.accept("unlogged") ? Persistence.UNLOGGED : Persistence.PERMANENT;
    }

    private static Statement table(Tokens in, Persistence persistence) {
        boolean ifNotExists = ObjectGrammar.ifNotExists(in);
        QualifiedName name = NameGrammar.qualified(in);
        in.refuseAny("CREATE TABLE ...", "of", "partition");
        List<String> columns = List.of();
        if (in.accept("(")) {
            boolean onlyNames =
                    in.current().isName() && List.of(",", ")").contains(in.following().syntax());
            if (!onlyNames) {
                return tableWithColumns(in, name, ifNotExists, persistence);
            }
            columns = in.list(NameGrammar::name);
            in.expect(")");
        }
        List<Option> options = tableOptions(in);
        in.expect("as");
        in.refuse("execute", "CREATE TABLE AS EXECUTE");
        return new Ddl.CreateTableAs(
                name,
                ifNotExists,
                persistence,
                columns,
                options,
                QueryGrammar.query(in),
                withData(in));
    }

    private static Statement tableWithColumns(
            Tokens in, QualifiedName name, boolean ifNotExists, Persistence persistence) {
        List<ColumnDefinition> columns = new ArrayList<>();
        List<TableConstraint> constraints = new ArrayList<>();
        for (boolean more = !in.at(")"); more; more = in.accept(",")) {
            in.refuse("like", "CREATE TABLE ... LIKE");
            if (ConstraintGrammar.atTableConstraint(in)) {
                in.add(constraints, ConstraintGrammar.ofTable(in).constraint());
            } else {
                in.add(columns, ColumnClauses.definition(in, name.name()));
            }
        }
        in.expect(")");
        return new Ddl.CreateTable(
                name,
                ifNotExists,
                persistence,
                List.copyOf(columns),
                List.copyOf(constraints),
                tableOptions(in));
    }

    private static List<Option> tableOptions(Tokens in) {
        in.refuseAny("CREATE TABLE ...", "inherits", "partition", "using");
        List<Option> options =
                in.acceptPhrase("without", "oids") ? List.of() : OptionGrammar.with(in);
        in.refuse("on", "CREATE TABLE ... ON COMMIT");
        in.refuse("tablespace", "TABLESPACE");
        return options;
    }

    private static boolean withData(Tokens in) {
        if (!in.accept("with")) {
            return true;
        }
        boolean withData = !in.accept("no");
        in.expect("data");
        return withData;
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
        in.refuse("tablespace", "TABLESPACE");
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

    private static Statement view(Tokens in, boolean orReplace) {
        in.expect("view");
        QualifiedName name = NameGrammar.qualified(in);
        List<String> columns = NameGrammar.optionalColumns(in);
        in.refuse("with", "CREATE VIEW with options");
        in.expect("as");
        Token first = in.current();
        Query query = QueryGrammar.query(in);
        in.refuse("with", "WITH CHECK OPTION");
        return new Ddl.CreateView(name, orReplace, columns, query, in.textSince(first));
    }

    private static Statement sequence(Tokens in) {
        in.expect("sequence");
        boolean ifNotExists = ObjectGrammar.ifNotExists(in);
        QualifiedName name = NameGrammar.qualified(in);
        return new Ddl.CreateSequence(
                name, ifNotExists, in.atStatementEnd() ? List.of() : SequenceGrammar.options(in));
    }

    private static Statement schema(Tokens in) {
        in.expect("schema");
        boolean ifNotExists = ObjectGrammar.ifNotExists(in);
        in.refuseAny("CREATE SCHEMA", "authorization");
        String name = NameGrammar.name(in);
        in.refuseAny("CREATE SCHEMA ...", "authorization", "create", "grant");
        return new Ddl.CreateSchema(name, ifNotExists);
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
