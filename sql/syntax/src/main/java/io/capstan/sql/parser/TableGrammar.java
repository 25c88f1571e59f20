package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.ColumnDefinition;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Ddl.Persistence;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TableClauses;
import io.capstan.sql.syntax.TableConstraint;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// CREATE TABLE and SELECT INTO. A temporary relation gets a name in the schema `pg_temp`.
final class TableGrammar {
    /// The INTO clause of a SELECT.
    record Into(QualifiedName table, Persistence persistence, Query.Select select) {}

    private final Tokens in;
    private final QualifiedName name;
    private final List<ColumnDefinition> columns = new ArrayList<>();
    private final List<TableConstraint> constraints = new ArrayList<>();
    private final List<TableClauses.Like> likes = new ArrayList<>();

    private @Nullable QualifiedName ofType;

    private TableGrammar(Tokens in, QualifiedName name) {
        this.in = in;
        this.name = name;
    }

    static Persistence persistence(Tokens in) {
        if (in.acceptAny("local", "global") || in.atAny("temp", "temporary")) {
            in.expectAny("temp", "temporary");
            return Persistence.TEMPORARY;
        }
        return in.accept("unlogged") ? Persistence.UNLOGGED : Persistence.PERMANENT;
    }

    /// The name of a new relation.
    static QualifiedName newName(Tokens in, Persistence persistence) {
        QualifiedName name = NameGrammar.qualified(in);
        return persistence == Persistence.TEMPORARY && name.schema() == null
                ? name.inSchema("pg_temp")
                : name;
    }

    /// The statement for a view does not keep the word TEMPORARY, so its name must say it.
    static QualifiedName viewName(Tokens in, Persistence persistence) {
        QualifiedName name = newName(in, persistence);
        if (persistence == Persistence.UNLOGGED)
            throw Tokens.error(
                    "views cannot be unlogged because they do not have storage",
                    SqlException.NO_POSITION);
        if (persistence == Persistence.PERMANENT
                || String.valueOf(name.schema()).startsWith("pg_temp")) return name;
        throw new SqlException(
                        SqlState.INVALID_TABLE_DEFINITION,
                        "cannot create temporary relation in non-temporary schema")
                .at(name.position());
    }

    /// Starts after the word TABLE.
    static Statement create(Tokens in, Persistence persistence) {
        boolean ifNotExists = ObjectGrammar.ifNotExists(in);
        var table = new TableGrammar(in, newName(in, persistence));
        if (in.accept("of")) return table.typed(ifNotExists, persistence);
        if (in.accept("partition", "of")) return table.partition(ifNotExists, persistence);
        if (!in.accept("(")) return table.fromQuery(ifNotExists, persistence, List.of());
        if (in.current().isName() && List.of(",", ")").contains(in.following().syntax())) {
            List<String> names = in.list(NameGrammar::name);
            in.expect(")");
            return table.fromQuery(ifNotExists, persistence, names);
        }
        for (boolean more = !in.at(")"); more; more = in.accept(",")) table.readElement();
        in.expect(")");
        List<QualifiedName> parents =
                in.accept("inherits") ? in.parenthesizedList(NameGrammar::qualified) : List.of();
        return table.finish(ifNotExists, persistence, parents, null);
    }

    private void readElement() {
        if (in.accept("like")) in.add(likes, like());
        else if (ConstraintGrammar.atTableConstraint(in))
            in.add(constraints, ConstraintGrammar.ofTable(in).constraint());
        else in.add(columns, ColumnClauses.definition(in, name.name()));
    }

    private TableClauses.Like like() {
        QualifiedName source = NameGrammar.qualified(in);
        Set<TableClauses.Including> including = EnumSet.noneOf(TableClauses.Including.class);
        while (in.atAny("including", "excluding")) {
            boolean includes = in.next().value().equals("including");
            List<TableClauses.Including> named =
                    in.accept("all")
                            ? List.of(TableClauses.Including.values())
                            : List.of(in.expectConstant(TableClauses.Including.class));
            if (includes) including.addAll(named);
            else named.forEach(including::remove);
        }
        return new TableClauses.Like(source, including, columns.size());
    }

    private Statement partition(boolean ifNotExists, Persistence persistence) {
        QualifiedName parent = NameGrammar.qualified(in);
        readOptionsOfColumns();
        return finish(ifNotExists, persistence, List.of(parent), PartitionGrammar.bound(in));
    }

    private Statement typed(boolean ifNotExists, Persistence persistence) {
        ofType = NameGrammar.qualified(in);
        readOptionsOfColumns();
        return finish(ifNotExists, persistence, List.of(), null);
    }

    private void readOptionsOfColumns() {
        if (in.accept("(")) {
            do {
                if (ConstraintGrammar.atTableConstraint(in))
                    in.add(constraints, ConstraintGrammar.ofTable(in).constraint());
                else in.add(columns, ColumnClauses.options(in, name.name()));
            } while (in.accept(","));
            in.expect(")");
        }
    }

    private Statement finish(
            boolean ifNotExists,
            Persistence persistence,
            List<QualifiedName> parents,
            TableClauses.@Nullable Bound bound) {
        TableClauses.PartitionBy partitionBy = PartitionGrammar.partitionBy(in);
        List<Option> options = options();
        var clauses =
                new TableClauses(
                        List.copyOf(likes), parents, bound, partitionBy, onCommit(), ofType);
        if (in.accept("tablespace")) defaultTablespace(in);
        return new Ddl.CreateTable(
                name,
                ifNotExists,
                persistence,
                List.copyOf(columns),
                List.copyOf(constraints),
                options,
                clauses);
    }

    private Statement fromQuery(boolean ifNotExists, Persistence persistence, List<String> names) {
        List<Option> options = options();
        TableClauses.OnCommit onCommit = onCommit();
        if (in.accept("tablespace")) defaultTablespace(in);
        in.expect("as");
        Command.Execute execute =
                in.at("execute") ? (Command.Execute) CommandGrammar.execute(in) : null;
        Query query = execute == null ? QueryGrammar.query(in) : Query.from(name, List.of());
        var table =
                new Ddl.CreateTableAs(
                        name,
                        ifNotExists,
                        persistence,
                        names,
                        options,
                        query,
                        withData(in),
                        onCommit);
        return execute == null ? table : new Command.CreateTableAsExecute(table, execute);
    }

    static boolean withData(Tokens in) {
        if (!in.accept("with")) return true;
        boolean withData = !in.accept("no");
        in.expect("data");
        return withData;
    }

    private List<Option> options() {
        if (in.accept("using")) heap(in);
        return in.acceptPhrase("without", "oids") ? List.of() : OptionGrammar.with(in);
    }

    private TableClauses.@Nullable OnCommit onCommit() {
        if (!in.acceptPhrase("on", "commit")) return null;
        if (in.accept("drop")) return TableClauses.OnCommit.DROP;
        if (in.acceptPhrase("delete", "rows")) return TableClauses.OnCommit.DELETE_ROWS;
        in.expect("preserve", "rows");
        return TableClauses.OnCommit.PRESERVE_ROWS;
    }

    /// Reads the name of the only access method for tables.
    static void heap(Tokens in) {
        if (!in.current().value().equals("heap"))
            throw in.unsupported("an access method other than heap");
        NameGrammar.name(in);
    }

    /// Reads the name of the only tablespace.
    static void defaultTablespace(Tokens in) {
        if (!in.current().value().equals("pg_default")) throw in.unsupported("TABLESPACE");
        NameGrammar.name(in);
    }

    /// Reads what follows INTO, and returns what notes it once its SELECT is known.
    static UnaryOperator<Query.Select> into(Tokens in) {
        boolean hasModifier =
                in.atAny("local", "global", "temp", "temporary", "unlogged")
                        && (in.following().isName() || in.following().syntax().equals("table"));
        Persistence persistence = hasModifier ? persistence(in) : Persistence.PERMANENT;
        in.accept("table");
        QualifiedName table = newName(in, persistence);
        return select -> {
            in.intoClauses().add(new Into(table, persistence, select));
            return select;
        };
    }

    /// Turns a statement whose first SELECT has an INTO clause into CREATE TABLE AS.
    @SuppressWarnings("ReferenceEquality") // an equal SELECT may stand elsewhere
    static Statement applyInto(Tokens in, Statement statement) {
        List<Into> clauses = List.copyOf(in.intoClauses());
        in.intoClauses().clear();
        for (Into into : clauses) {
            if (statement instanceof Command.Explain)
                throw new UnsupportedSyntaxException(
                        "EXPLAIN of SELECT INTO", into.table().position());
            if (statement instanceof Ddl.CreateView || statement instanceof Command.CopyTo)
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        statement instanceof Ddl
                                ? "views must not contain SELECT INTO"
                                : "COPY (SELECT INTO) is not supported");
            if (!(statement instanceof Query query) || firstBody(query) != into.select())
                throw Tokens.error("SELECT ... INTO is not allowed here", into.table().position());
        }
        if (clauses.isEmpty()) return statement;
        Into into = clauses.getFirst();
        return new Ddl.CreateTableAs(
                into.table(),
                false,
                into.persistence(),
                List.of(),
                List.of(),
                (Query) statement,
                true,
                null);
    }

    private static Query.Body firstBody(Query query) {
        return query.body() instanceof Query.SetOperation operation
                ? firstBody(operation.left())
                : query.body();
    }

    /// The statements inside CREATE SCHEMA.
    static List<Statement> schemaElements(Tokens in, boolean ifNotExists) {
        List<Statement> elements = new ArrayList<>();
        if (ifNotExists && in.atAny("create", "grant"))
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "CREATE SCHEMA IF NOT EXISTS cannot include schema elements")
                    .at(in.position());
        while (in.atAny("create", "grant")) {
            if (in.at("create") && !SCHEMA_ELEMENTS.contains(in.following().syntax())) {
                in.next();
                throw in.syntaxError();
            }
            in.add(elements, StatementGrammar.statement(in));
        }
        return List.copyOf(elements);
    }

    private static final List<String> SCHEMA_ELEMENTS =
            List.of(
                    "table",
                    "view",
                    "index",
                    "unique",
                    "sequence",
                    "trigger",
                    "constraint",
                    "or",
                    "recursive",
                    "temp",
                    "temporary",
                    "local",
                    "global",
                    "unlogged");
}
