package io.capstan.cql.parser;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.cql.error.CqlException;
import io.capstan.cql.parser.Token.Sort;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.syntax.QualifiedName;
import io.capstan.cql.syntax.Relation;
import io.capstan.cql.syntax.Statement;
import io.capstan.cql.syntax.Statement.Change;
import io.capstan.cql.syntax.Statement.Subject;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads a statement, and itself those that read and write rows.
public final class CqlParser {
    /// The protocol counts a statement's values in two bytes.
    private static final int MAX_MARKERS = 0xFFFF;

    /// A statement and the number of its bind markers.
    public record Parsed(Statement statement, int markers) {}

    private final Tokens in;
    private final ExpressionParser expressions;

    private CqlParser(String text, @Nullable String keyspace) {
        in = new Tokens(text, keyspace);
        expressions = new ExpressionParser(in);
    }

    /// Names without a keyspace get `keyspace`.
    public static Parsed parse(String text, @Nullable String keyspace) {
        var parser = new CqlParser(text, keyspace);
        Statement statement = parser.statement();
        while (parser.in.at(";")) parser.in.next();
        parser.in.expect(Sort.END);
        int markers = parser.expressions.markers();
        check(
                markers <= MAX_MARKERS,
                "Too many markers(?). {} markers exceed the allowed maximum of {}",
                markers,
                MAX_MARKERS);
        return new Parsed(statement, markers);
    }

    private Statement statement() {
        if (in.take("select")) return select();
        if (in.take("begin")) return batch();
        if (in.take("use")) return new Statement.Use(in.name());
        if (in.take("describe") || in.take("desc")) return describe();
        if (in.take("truncate")) {
            if (!in.take("table")) in.take("columnfamily");
            return new Statement.Truncate(in.qualifiedName());
        }
        if (in.at("grant") || in.at("revoke") || in.at("list"))
            throw DefinitionParser.refuseRoles();
        if (in.at("create") || in.at("alter") || in.at("drop"))
            return new DefinitionParser(in, expressions).definition();
        return modification();
    }

    private Statement select() {
        boolean json = takeModifier("json");
        boolean distinct = takeModifier("distinct");
        List<Statement.Selected> selectors =
                in.take("*")
                        ? List.of()
                        : in.separated(
                                ",",
                                () ->
                                        new Statement.Selected(
                                                expressions.selector(),
                                                in.take("as") ? in.name() : null));
        in.expect("from");
        QualifiedName table = in.qualifiedName();
        List<Relation> where = in.at("where") ? where() : List.of();
        List<Expression> groupBy =
                in.take("group", "by") ? in.separated(",", expressions::selector) : List.of();
        List<Statement.Ordering> orderBy =
                in.take("order", "by") ? in.separated(",", this::ordering) : List.of();
        Expression perPartition =
                in.take("per", "partition", "limit") ? expressions.integer() : null;
        Expression limit = in.take("limit") ? expressions.integer() : null;
        return new Statement.Select(
                table,
                json,
                distinct,
                selectors,
                where,
                groupBy,
                orderBy,
                perPartition,
                limit,
                in.take("allow", "filtering"));
    }

    /// A column may have the name of the modifier.
    private boolean takeModifier(String word) {
        Token next = in.peek(1);
        return !next.is("from")
                && !next.is(",")
                && !next.is("as")
                && !next.is(".")
                && in.take(word);
    }

    private Statement.Ordering ordering() {
        String column = in.name();
        if (in.at("ann")) throw CqlException.unsupported("vector search (ORDER BY ... ANN OF)");
        return new Statement.Ordering(column, !in.take("asc") && in.take("desc"));
    }

    private List<Relation> where() {
        in.expect("where");
        return in.separated("and", expressions::relation);
    }

    private Statement.Modification modification() {
        if (in.take("insert")) return insert();
        if (in.take("update")) return update();
        if (in.take("delete")) return delete();
        throw in.unexpected();
    }

    private Statement.Modification insert() {
        in.expect("into");
        QualifiedName table = in.qualifiedName();
        Statement.Action action = in.take("json") ? json() : values();
        var guard = new Statement.Guard(false, in.take("if", "not", "exists"), List.of());
        return new Statement.Modification(table, action, using(true), List.of(), guard);
    }

    private Statement.Action values() {
        List<String> columns = in.names();
        in.expect("values", "(");
        List<Expression> values = in.separated(",", expressions::term);
        in.expect(")");
        return new Statement.Insert(columns, values);
    }

    private Statement.Action json() {
        Expression json =
                expressions.atMarker()
                        ? expressions.marker()
                        : new Expression.Literal(Expression.Kind.STRING, in.expect(Sort.STRING));
        return new Statement.InsertJson(
                json, !in.take("default", "null") && in.take("default", "unset"));
    }

    private Statement.Modification update() {
        QualifiedName table = in.qualifiedName();
        Statement.Using using = using(true);
        in.expect("set");
        var action = new Statement.Update(in.separated(",", this::assignment));
        return new Statement.Modification(table, action, using, where(), guard());
    }

    private Statement.Assignment assignment() {
        Expression target = expressions.target();
        boolean whole = target instanceof Expression.ColumnName;
        if (whole && in.take("+="))
            return new Statement.Assignment(target, Change.ADD, expressions.term());
        if (whole && in.take("-="))
            return new Statement.Assignment(target, Change.SUBTRACT, expressions.term());
        in.expect("=");
        if (whole && expressions.isColumn(0) && (in.peek(1).is("+") || in.peek(1).is("-"))) {
            expectSame(target, "X = X + <value>");
            Change change = in.next().is("+") ? Change.ADD : Change.SUBTRACT;
            return new Statement.Assignment(target, change, expressions.term());
        }
        Expression value = expressions.term();
        if (!whole || !in.take("+")) return new Statement.Assignment(target, Change.SET, value);
        expectSame(target, "X = <value> + X");
        return new Statement.Assignment(target, Change.PREPEND, value);
    }

    private void expectSame(Expression column, String form) {
        if (!in.name().equals(column.toString()))
            throw CqlException.syntax("Only expressions of the form {} are supported.", form);
    }

    private Statement.Modification delete() {
        List<Expression> targets =
                in.at("from") ? List.of() : in.separated(",", expressions::target);
        in.expect("from");
        return new Statement.Modification(
                in.qualifiedName(), new Statement.Delete(targets), using(false), where(), guard());
    }

    private Statement.Guard guard() {
        if (!in.take("if")) return new Statement.Guard(false, false, List.of());
        if (in.take("exists")) return new Statement.Guard(true, false, List.of());
        return new Statement.Guard(
                false,
                false,
                in.separated("and", () -> expressions.condition(expressions.target())));
    }

    private Statement.Using using(boolean allowsTtl) {
        Expression timestamp = null;
        Expression ttl = null;
        for (boolean more = in.take("using"); more; more = in.take("and")) {
            if (in.take("timestamp")) timestamp = expressions.integer();
            else if (allowsTtl && in.take("ttl")) ttl = expressions.integer();
            else throw in.unexpected();
        }
        return new Statement.Using(timestamp, ttl);
    }

    private Statement batch() {
        var kind =
                in.take("unlogged")
                        ? Statement.BatchKind.UNLOGGED
                        : in.take("counter")
                                ? Statement.BatchKind.COUNTER
                                : Statement.BatchKind.LOGGED;
        in.expect("batch");
        Statement.Using using = using(true);
        var statements = new ArrayList<Statement.Modification>();
        while (!in.take("apply", "batch")) {
            statements.add(modification());
            in.take(";");
        }
        return new Statement.Batch(kind, using, statements);
    }

    private Statement describe() {
        Subject subject = subject();
        boolean named =
                switch (subject) {
                    case KEYSPACE, ONLY_KEYSPACE -> in.peek().isName();
                    case TABLE, INDEX, TYPE, ELEMENT -> true;
                    case CLUSTER,
                            SCHEMA,
                            FULL_SCHEMA,
                            KEYSPACES,
                            TABLES,
                            TYPES,
                            FUNCTIONS,
                            AGGREGATES ->
                            false;
                };
        boolean qualified = in.peek(1).is(".");
        QualifiedName name = named ? in.qualifiedName() : new QualifiedName(in.keyspace(), "");
        return new Statement.Describe(subject, name, qualified, in.take("with", "internals"));
    }

    private Subject subject() {
        if (in.take("columnfamily")) return Subject.TABLE;
        if (in.take("columnfamilies")) return Subject.TABLES;
        if (in.at("materialized")) throw CqlException.unsupported("materialized views");
        if (in.at("function") || in.at("aggregate"))
            throw CqlException.unsupported("user-defined functions and aggregates");
        for (Subject subject : EnumSet.range(Subject.CLUSTER, Subject.AGGREGATES)) {
            if (in.take(subject.name().toLowerCase(Locale.ROOT).split("_"))) return subject;
        }
        return Subject.ELEMENT;
    }
}
