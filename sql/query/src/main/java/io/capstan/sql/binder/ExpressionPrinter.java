package io.capstan.sql.binder;

import io.capstan.sql.binder.PrintedExpression.Shape;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.CommonType;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints the expressions of a query for a [QueryPrinter]. Literals get their types, implicit casts
/// are shown where PostgreSQL shows them, and BETWEEN and IN become what they stand for.
final class ExpressionPrinter {
    private static final int CASE_INDENT = 4;

    private final QueryPrinter queries;
    private final QueryMeaning meaning;
    private final DefinitionLayout out;

    ExpressionPrinter(QueryPrinter queries) {
        this.queries = queries;
        this.meaning = queries.meaning;
        this.out = queries.out;
    }

    static SqlType commonType(List<SqlType> types) {
        return CommonType.of("a view", types, _ -> SqlException.NO_POSITION);
    }

    SqlType type(Expr expr) {
        Optional<Expr.FunctionCall> attribute = meaning.asCall(expr);
        if (attribute.isPresent()) return type(attribute.get());
        if (expr instanceof Expr.ScalarSubquery subquery)
            return queries.types(subquery.query().body()).getFirst();
        if (isUntyped(expr)) return SqlType.UNKNOWN;
        return expr instanceof Expr.NamedArgument named
                ? type(named.value())
                : QueryMeaning.require(meaning.values, expr).type();
    }

    private static boolean isUntyped(Expr expr) {
        return expr instanceof Expr.StringLiteral || expr instanceof Expr.NullLiteral;
    }

    PrintedExpression text(Shape shape, String text) {
        return new PrintedExpression(shape, () -> out.write(text));
    }

    /// For a place that wants this type, and hides a cast to it.
    PrintedExpression typed(Expr expr, SqlType wanted) {
        if (!isUntyped(expr) || wanted.isUnknown()) return of(expr);
        return text(Shape.CONSTANT, literal(expr, wanted));
    }

    /// For a place that wants this type, and shows a cast to it.
    PrintedExpression converted(Expr expr, SqlType wanted) {
        if (isUntyped(expr)) return typed(expr, wanted.withoutTypmod());
        boolean same =
                !meaning.values.containsKey(expr)
                        || (type(expr).is(wanted) && type(expr).hasDomainOf(wanted))
                        || !wanted.isStorable();
        return same ? of(expr) : cast(of(expr), type(expr), wanted.withoutTypmod());
    }

    /// The values of an item of a list in which `*` stands for several.
    List<PrintedExpression> expanded(Expr expr, SqlType literalType) {
        if (expr instanceof Expr.Star)
            return QueryMeaning.require(meaning.columns, expr).stream()
                    .map(use -> text(Shape.COLUMN, queries.column(use)))
                    .toList();
        if (!(expr instanceof Expr.FieldAccess access) || access.field() != null)
            return List.of(typed(expr, literalType));
        return QueryMeaning.require(meaning.fields, access.row()).stream()
                .map(field -> field(access.row(), field.name()))
                .toList();
    }

    /// NULLIF can compare two types. A cast of the second to the first would change its meaning.
    private List<PrintedExpression> arguments(Expr.Conditional choice) {
        List<Expr> written = choice.arguments();
        if (choice.kind() != Expr.ConditionalKind.NULLIF)
            return written.stream().map(argument -> converted(argument, type(choice))).toList();
        SqlType second =
                queries.meaning.values.get(choice) instanceof Conditional.NullIf bound
                                && type(written.getLast()).category() != 'D'
                        ? bound.operands().getLast().type()
                        : type(written.getLast());
        return List.of(
                converted(written.getFirst(), type(choice)), converted(written.getLast(), second));
    }

    private String literal(Expr expr, SqlType type) {
        if (!(expr instanceof Expr.StringLiteral(String text, _))) return "NULL::" + typeName(type);
        if (SearchLiterals.serves(type))
            return constant(
                    new SearchLiterals(queries.names, new TypeUses()).canonical(text, type), type);
        Relation named = Coercions.relationNamed(text, type, queries.names).orElse(null);
        if (named != null && !named.schema().equals("pg_catalog"))
            return constant(
                    Identifiers.quote(named.schema()) + "." + Identifiers.quote(named.name()),
                    type);
        // Views of earlier releases read 'today' at each use, and names may need their schema.
        if (type.name().startsWith("reg")
                || (type.category() == 'D' && text.chars().noneMatch(Character::isDigit)))
            return constant(text, type);
        TypeContext context = queries.names.typeContext();
        SqlType exact = type.is(SqlType.INTERVAL) ? type : type.withoutTypmod();
        Object value = TextFormat.parse(exact, text, context);
        // Sessions with other settings read stored text too.
        TypeContext reader = queries.tables.storesText() ? TypeContext.UTC : context;
        return type.is(SqlType.BOOL)
                ? value.toString()
                : constant(TextFormat.format(exact, value, reader), type);
    }

    private static String constant(String text, SqlType type) {
        boolean plain =
                (type.is(SqlType.INT4) || (type.is(SqlType.NUMERIC) && text.contains(".")))
                        && Character.isDigit(text.charAt(0));
        if (plain) return type.typmod() == SqlType.NO_TYPMOD ? text : text + "::" + typeName(type);
        return "'" + text.replace("'", "''") + "'::" + typeName(type);
    }

    static String typeName(SqlType type) {
        return new Constant(null, type).sql().substring("NULL::".length());
    }

    PrintedExpression of(Expr expr) {
        Optional<Expr.FunctionCall> attribute = meaning.asCall(expr);
        if (attribute.isPresent()) return of(attribute.get());
        return switch (expr) {
            case Expr.NullLiteral _ -> text(Shape.CONSTANT, "NULL::unknown");
            case Expr.StringLiteral literal ->
                    text(Shape.CONSTANT, "'" + literal.value().replace("'", "''") + "'");
            case Expr.BooleanLiteral literal ->
                    text(Shape.CONSTANT, Boolean.toString(literal.value()));
            case Expr.IntegerLiteral(long value, _) ->
                    text(
                            Shape.CONSTANT,
                            constant(
                                    Long.toString(value),
                                    value == (int) value ? SqlType.INT4 : SqlType.INT8));
            case Expr.DecimalLiteral literal ->
                    text(
                            Shape.CONSTANT,
                            literal(
                                    new Expr.StringLiteral(literal.text(), literal.position()),
                                    SqlType.NUMERIC));
            case Expr.ColumnRef _, Expr.Parameter _ when meaning.parameters.containsKey(expr) ->
                    parameter(QueryMeaning.require(meaning.parameters, expr));
            case Expr.Default _ -> text(Shape.CONSTANT, "DEFAULT");
            case Expr.ColumnRef _, Expr.Star _ ->
                    text(
                            Shape.COLUMN,
                            queries.column(QueryMeaning.require(meaning.columns, expr).getFirst()));
            case Expr.FieldAccess access when access.field() != null ->
                    field(access.row(), access.field());
            case Expr.Subscript _, Expr.Slice _ ->
                    new PrintedExpression(Shape.ENCLOSED, () -> subscripts(expr));
            case Expr.Unary unary -> prefix(unary);
            case Expr.Binary binary ->
                    comparisons()
                            .binary(
                                    binary.left() instanceof Expr.Row
                                            ? binary.operator()
                                            : queries.names
                                                    .functions()
                                                    .asWritten(binary.operator()),
                                    binary.left(),
                                    binary.right());
            case Expr.And and -> junction(Shape.AND, conditions(and.operands()));
            case Expr.Or or -> junction(Shape.OR, conditions(or.operands()));
            case Expr.Not not -> not(typed(not.operand(), SqlType.BOOL));
            case Expr.Is test ->
                    suffix(
                            Shape.TEST,
                            typed(
                                    test.operand(),
                                    test.kind() == Expr.IsKind.NULL
                                            ? SqlType.UNKNOWN
                                            : SqlType.BOOL),
                            (test.negated() ? " IS NOT " : " IS ") + test.kind());
            case Expr.IsDistinct test -> comparisons().distinct(test);
            case Expr.Between between -> comparisons().between(between);
            case Expr.InList list -> comparisons().inList(list);
            case Expr.ArrayComparison any -> comparisons().quantified(any);
            case Expr.SubqueryComparison any -> comparisons().quantified(any);
            case Expr.ScalarSubquery subquery -> subquery("(", subquery.query(), ")");
            case Expr.Exists exists -> subquery("(EXISTS (", exists.query(), "))");
            case Expr.ArraySubquery array -> subquery("ARRAY(", array.query(), ")");
            case Expr.ArrayConstructor array ->
                    array(
                            array.elements(),
                            meaning.values.containsKey(array) ? type(array) : SqlType.TEXT.array());
            case Expr.Row row ->
                    enclosed(
                            "ROW(",
                            row.fields().stream()
                                    .flatMap(field -> expanded(field, SqlType.UNKNOWN).stream())
                                    .toList(),
                            ")");
            case Expr.Cast cast -> written(cast);
            case Expr.Collate collate ->
                    suffix(
                            Shape.OTHER,
                            typed(collate.operand(), SqlType.TEXT),
                            " COLLATE " + collation(collate.collation()));
            case Expr.Case choice -> new PrintedExpression(Shape.ENCLOSED, () -> choice(choice));
            case Expr.Conditional choice -> enclosed(choice.kind() + "(", arguments(choice), ")");
            case Expr.Grouping grouping ->
                    enclosed("GROUPING(", grouping.keys().stream().map(this::of).toList(), ")");
            case Expr.SessionValue value ->
                    text(
                            Shape.ENCLOSED,
                            value.kind()
                                    + (value.precision() == null
                                            ? ""
                                            : "(" + value.precision() + ")"));
            case Expr.FunctionCall call when meaning.castCalls.containsKey(call) ->
                    cast(
                            of(call.arguments().getFirst()),
                            type(call.arguments().getFirst()),
                            QueryMeaning.require(meaning.castCalls, call));
            case Expr.FunctionCall call ->
                    new PrintedExpression(
                            Shape.CALL, () -> new CallPrinter(queries, this).call(call));
            default -> throw QueryMeaning.unprintable(expr);
        };
    }

    private PrintedExpression parameter(QueryMeaning.ParameterUse use) {
        String name = queries.tables.anyTable() ? use.qualifiedName() : use.name();
        return text(
                Shape.COLUMN,
                use.field() == null ? name : "(" + name + ")." + Identifiers.quote(use.field()));
    }

    private String collation(QualifiedName name) {
        Collation own = queries.names.collation(name.schema(), name.name()).orElse(null);
        if (own != null) return own.sqlName();
        return ("pg_catalog".equals(name.schema()) ? List.of(name.name()) : name.parts())
                .stream().map(Identifiers::quote).collect(Collectors.joining("."));
    }

    private ComparisonPrinter comparisons() {
        return new ComparisonPrinter(queries, this);
    }

    private List<PrintedExpression> conditions(List<Expr> operands) {
        return operands.stream().map(operand -> typed(operand, SqlType.BOOL)).toList();
    }

    /// An item of ORDER BY or GROUP BY, where a bare call could be taken for a keyword.
    void sortKey(PrintedExpression key) {
        boolean enclosed =
                key.shape() == Shape.CALL
                        || (queries.pretty
                                && key.shape() != Shape.COLUMN
                                && key.shape() != Shape.CONSTANT);
        out.write(enclosed ? "(" : "");
        key.write();
        out.write(enclosed ? ")" : "");
    }

    /// An expression that the plain form always puts in parentheses.
    PrintedExpression compound(Shape shape, String operator, Runnable content) {
        return new PrintedExpression(
                shape,
                operator,
                () -> {
                    out.write(queries.pretty ? "" : "(");
                    content.run();
                    out.write(queries.pretty ? "" : ")");
                });
    }

    void operand(PrintedExpression operand, Shape parent, String operator, boolean isFirst) {
        boolean enclosed = queries.pretty && !operand.standsBareIn(parent, operator, isFirst);
        out.write(enclosed ? "(" : "");
        operand.write();
        out.write(enclosed ? ")" : "");
    }

    PrintedExpression junction(Shape shape, List<PrintedExpression> operands) {
        if (operands.size() == 1) return operands.getFirst();
        return compound(
                shape,
                "",
                () ->
                        out.list(
                                operands,
                                " " + shape + " ",
                                each -> operand(each, shape, "", false)));
    }

    PrintedExpression not(PrintedExpression operand) {
        return compound(
                Shape.NOT,
                "",
                () -> {
                    out.write("NOT ");
                    operand(operand, Shape.NOT, "", false);
                });
    }

    private PrintedExpression prefix(Expr.Unary unary) {
        ResolvedCall call =
                queries.names
                        .functions()
                        .prefixOperator(
                                queries.names.functions().asWritten(unary.operator()),
                                type(unary.operand()));
        SqlType wanted = call.argumentTypes().getFirst();
        return compound(
                Shape.OPERATOR,
                "",
                () -> {
                    out.write(call.operatorSql() + " ");
                    operand(converted(unary.operand(), wanted), Shape.OPERATOR, "", false);
                });
    }

    private PrintedExpression suffix(Shape shape, PrintedExpression operand, String words) {
        return compound(
                shape,
                "",
                () -> {
                    operand(operand, shape, "", true);
                    out.write(words);
                });
    }

    PrintedExpression enclosed(String before, List<PrintedExpression> items, String after) {
        return new PrintedExpression(
                Shape.ENCLOSED,
                () -> {
                    out.write(before).list(items, ", ", PrintedExpression::write);
                    out.write(after);
                });
    }

    private PrintedExpression subquery(String before, Query query, String after) {
        return new PrintedExpression(
                Shape.TEST,
                () -> {
                    out.write(before);
                    queries.subquery(query);
                    out.write(after);
                });
    }

    PrintedExpression array(List<Expr> elements, SqlType type) {
        if (elements.isEmpty()) return text(Shape.ENCLOSED, "ARRAY[]::" + typeName(type));
        return enclosed(
                "ARRAY[",
                elements.stream()
                        .map(element ->
                                element instanceof Expr.ArrayConstructor inner
                                        ? array(inner.elements(), type)
                                        : converted(
                                                element,
                                                type(element).isArray() ? type : type.element()))
                        .toList(),
                "]");
    }

    private PrintedExpression written(Expr.Cast cast) {
        SqlType type = TypeResolver.resolve(cast.type(), queries.names);
        if (isUntyped(cast.operand()))
            return type.isDomain()
                    ? cast(typed(cast.operand(), type.base().withoutTypmod()), type.base(), type)
                    : typed(cast.operand(), type);
        if (cast.operand() instanceof Expr.ArrayConstructor array
                && type.isArray()
                && type.typmod() == SqlType.NO_TYPMOD) return array(array.elements(), type);
        SqlType from =
                meaning.values.containsKey(cast.operand()) ? type(cast.operand()) : SqlType.UNKNOWN;
        if (!from.is(type)
                || !Objects.equals(from.domain(), type.domain())
                || (from.typmod() != type.typmod()
                        && !(cast.operand() instanceof Expr.DecimalLiteral)))
            return cast(of(cast.operand()), from, type);
        return cast.operand() instanceof Expr.DecimalLiteral number
                ? typed(new Expr.StringLiteral(number.text(), number.position()), type)
                : of(cast.operand());
    }

    PrintedExpression cast(PrintedExpression operand, SqlType from, SqlType to) {
        // PostgreSQL calls no function for a cast from or to text, and looks through it.
        boolean isCall = !from.isText() && !to.isText() && !to.isArray();
        Shape shape =
                isCall
                        ? Shape.CALL
                        : operand.standsBareIn(Shape.OTHER, "", true)
                                ? Shape.ENCLOSED
                                : Shape.OTHER;
        return new PrintedExpression(
                shape,
                () -> {
                    compound(shape, "", () -> operand(operand, Shape.OTHER, "", true)).write();
                    out.write("::" + typeName(to));
                });
    }

    private PrintedExpression field(Expr row, String name) {
        boolean bare = row instanceof Expr.Subscript || row instanceof Expr.FieldAccess;
        return enclosed(
                bare ? "" : "(", List.of(of(row)), (bare ? "." : ").") + Identifiers.quote(name));
    }

    private void container(Expr subscript) {
        Expr container = Exprs.children(subscript).getFirst();
        if (Exprs.startsNewSubscripts(subscript))
            enclosed("(", List.of(of(container)), ")").write();
        else subscripts(container);
    }

    private void subscripts(Expr expr) {
        if (expr instanceof Expr.Subscript subscript) {
            container(expr);
            boolean isKey =
                    isUntyped(subscript.index())
                            && meaning.values.containsKey(expr)
                            && (type(expr).is(SqlType.JSONB)
                                    || meaning.values.get(expr) instanceof Call);
            enclosed(
                            "[",
                            List.of(
                                    typed(
                                            subscript.index(),
                                            isKey ? SqlType.TEXT : SqlType.UNKNOWN)),
                            "]")
                    .write();
        } else if (expr instanceof Expr.Slice slice) {
            container(expr);
            step(slice);
        } else if ((expr instanceof Expr.ColumnRef && !meaning.parameters.containsKey(expr))
                || expr instanceof Expr.FieldAccess) of(expr).write();
        else enclosed("(", List.of(of(expr)), ")").write();
    }

    /// One step of the path in the target of an assignment.
    void step(Expr step) {
        switch (step) {
            case Expr.FieldAccess access when access.field() != null ->
                    out.write("." + Identifiers.quote(access.field()));
            case Expr.Subscript subscript ->
                    enclosed("[", List.of(of(subscript.index())), "]").write();
            case Expr.Slice slice -> {
                bound("[", slice.lower());
                bound(":", slice.upper());
                out.write("]");
            }
            default -> throw QueryMeaning.unprintable(step);
        }
    }

    private void bound(String before, @Nullable Expr bound) {
        out.write(before);
        if (bound != null) typed(bound, SqlType.INT4).write();
    }

    /// Only a searched CASE can name an operator with its schema, which a dump needs.
    private boolean needsConditions(Expr.Case choice) {
        Expr subject = choice.operand();
        return subject != null
                && !isUntyped(subject)
                && !(subject instanceof Expr.Row)
                && !Expressions.isVolatile(QueryMeaning.require(meaning.values, subject))
                && choice.branches().stream()
                        .anyMatch(branch ->
                                comparisons()
                                        .isOfUser("=", type(subject), type(branch.condition())));
    }

    private void choice(Expr.Case choice) {
        SqlType type = type(choice);
        Expr compared = needsConditions(choice) ? choice.operand() : null;
        Expr subject = compared == null ? choice.operand() : null;
        out.line().write(subject == null ? "CASE" : "CASE ");
        out.indent += CASE_INDENT;
        if (subject != null) typed(subject, SqlType.TEXT).write();
        for (Expr.When branch : choice.branches()) {
            out.gap().write("WHEN ");
            if (compared != null) comparisons().binary("=", compared, branch.condition()).write();
            else
                typed(
                                branch.condition(),
                                subject == null
                                        ? SqlType.BOOL
                                        : comparisons()
                                                .operandTypes(
                                                        "=",
                                                        type(subject),
                                                        type(branch.condition()))
                                                .getLast()
                                                .withoutTypmod())
                        .write();
            out.write(" THEN ");
            converted(branch.result(), type).write();
        }
        out.gap().write("ELSE ");
        converted(
                        choice.otherwise() == null
                                ? new Expr.NullLiteral(choice.position())
                                : choice.otherwise(),
                        type)
                .write();
        out.indent -= CASE_INDENT;
        out.gap().write("END");
    }
}
