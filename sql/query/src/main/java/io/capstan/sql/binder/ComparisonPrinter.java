package io.capstan.sql.binder;

import io.capstan.sql.binder.PrintedExpression.Shape;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.parser.StoredNames;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Prints infix operators and the predicates that are made of them, for an [ExpressionPrinter].
record ComparisonPrinter(QueryPrinter queries, ExpressionPrinter expressions) {
    List<SqlType> operandTypes(String operator, SqlType left, SqlType right) {
        return queries.names.functions().operator(operator, left, right).argumentTypes();
    }

    private String spelling(String operator, SqlType left, SqlType right) {
        String sql = queries.names.functions().operator(operator, left, right).operatorSql();
        return sql.startsWith("OPERATOR(") ? sql : FunctionCatalog.withoutSchema(operator);
    }

    /// For rows, whose fields may use several operators of this name.
    private static String spelling(String operator) {
        int dot = operator.lastIndexOf('.');
        return dot < 0
                ? operator
                : StoredNames.operator(operator.substring(0, dot), operator.substring(dot + 1));
    }

    boolean isOfUser(String operator, SqlType left, SqlType right) {
        return queries.names.functions().operator(operator, left, right).definition().body()
                instanceof UserRoutine.Body;
    }

    PrintedExpression binary(String operator, Expr left, Expr right) {
        if (!(left instanceof Expr.Row first))
            return infix(
                    Shape.OPERATOR,
                    spelling(operator, expressions.type(left), expressions.type(right)),
                    operator,
                    left,
                    right);
        if (!(right instanceof Expr.Row second))
            return join(
                    Shape.OPERATOR,
                    spelling(operator),
                    expressions.of(left),
                    expressions.of(right));
        if (first.fields().size() != second.fields().size()) throw QueryMeaning.unprintable(left);
        List<Integer> fields = IntStream.range(0, first.fields().size()).boxed().toList();
        if (operator.equals("=") || operator.equals("<>"))
            return expressions.junction(
                    operator.equals("=") ? Shape.AND : Shape.OR,
                    fields.stream()
                            .map(i ->
                                    binary(operator, first.fields().get(i), second.fields().get(i)))
                            .toList());
        List<List<PrintedExpression>> pairs =
                fields.stream()
                        .map(i -> operands(operator, first.fields().get(i), second.fields().get(i)))
                        .toList();
        return new PrintedExpression(
                Shape.OTHER,
                () -> {
                    expressions
                            .enclosed(
                                    "(ROW(",
                                    pairs.stream().map(List::getFirst).toList(),
                                    ") " + spelling(operator))
                            .write();
                    expressions
                            .enclosed(" ROW(", pairs.stream().map(List::getLast).toList(), "))")
                            .write();
                });
    }

    private List<PrintedExpression> operands(String operator, Expr left, Expr right) {
        List<SqlType> types =
                operandTypes(operator, expressions.type(left), expressions.type(right));
        return List.of(
                expressions.converted(left, types.getFirst()),
                expressions.converted(right, types.getLast()));
    }

    private PrintedExpression infix(
            Shape shape, String written, String operator, Expr left, Expr right) {
        List<PrintedExpression> operands = operands(operator, left, right);
        return join(shape, written, operands.getFirst(), operands.getLast());
    }

    private PrintedExpression join(
            Shape shape, String operator, PrintedExpression left, PrintedExpression right) {
        return expressions.compound(
                shape,
                operator,
                () -> {
                    expressions.operand(left, shape, operator, true);
                    queries.out.write(" " + operator + " ");
                    expressions.operand(right, shape, operator, false);
                });
    }

    PrintedExpression distinct(Expr.IsDistinct test) {
        PrintedExpression distinct =
                test.left() instanceof Expr.Row
                        ? join(
                                Shape.TEST,
                                "IS DISTINCT FROM",
                                expressions.of(test.left()),
                                expressions.of(test.right()))
                        : infix(Shape.TEST, "IS DISTINCT FROM", "=", test.left(), test.right());
        return test.negated() ? expressions.not(distinct) : distinct;
    }

    PrintedExpression between(Expr.Between test) {
        PrintedExpression forward = range(test, test.low(), test.high());
        return test.symmetric()
                ? expressions.junction(
                        test.negated() ? Shape.AND : Shape.OR,
                        List.of(forward, range(test, test.high(), test.low())))
                : forward;
    }

    private PrintedExpression range(Expr.Between test, Expr low, Expr high) {
        return test.negated()
                ? expressions.junction(
                        Shape.OR,
                        List.of(
                                binary("<", test.operand(), low),
                                binary(">", test.operand(), high)))
                : expressions.junction(
                        Shape.AND,
                        List.of(
                                binary(">=", test.operand(), low),
                                binary("<=", test.operand(), high)));
    }

    PrintedExpression inList(Expr.InList list) {
        String operator = list.negated() ? "<>" : "=";
        Expr left = list.operand();
        List<Expr> constants = list.items().stream().filter(item -> !readsColumn(item)).toList();
        List<Expr> others = new ArrayList<>(list.items());
        List<PrintedExpression> tests = new ArrayList<>();
        if (constants.size() > 1
                && !(left instanceof Expr.Row)
                && !expressions.type(left).isArray()) {
            SqlType element =
                    ExpressionPrinter.commonType(
                                    Stream.concat(Stream.of(left), constants.stream())
                                            .map(expressions::type)
                                            .toList())
                            .withoutTypmod();
            List<SqlType> types = operandTypes(operator, expressions.type(left), element);
            PrintedExpression array = expressions.array(constants, element.array());
            tests.add(
                    quantified(
                            expressions.converted(left, types.getFirst()),
                            spelling(operator, types.getFirst(), types.getLast()),
                            list.negated(),
                            types.getLast().is(element)
                                    ? array
                                    : expressions.cast(
                                            array, element.array(), types.getLast().array())));
            others.removeAll(constants);
        }
        others.forEach(item -> tests.add(binary(operator, left, item)));
        return tests.stream()
                .reduce((first, next) ->
                        expressions.junction(
                                list.negated() ? Shape.AND : Shape.OR, List.of(first, next)))
                .orElseThrow();
    }

    private static boolean readsColumn(Expr expr) {
        return expr instanceof Expr.ColumnRef
                || Exprs.children(expr).stream().anyMatch(ComparisonPrinter::readsColumn);
    }

    PrintedExpression quantified(Expr.ArrayComparison any) {
        SqlType array = expressions.type(any.array());
        String operator = queries.names.functions().asWritten(any.operator());
        List<SqlType> types =
                operandTypes(
                        operator,
                        expressions.type(any.left()),
                        array.isUnknown() ? array : array.element());
        return quantified(
                expressions.converted(any.left(), types.getFirst()),
                spelling(operator, types.getFirst(), types.getLast()),
                any.all(),
                expressions.converted(any.array(), types.getLast().array()));
    }

    private PrintedExpression quantified(
            PrintedExpression left, String operator, boolean all, PrintedExpression array) {
        return expressions.compound(
                Shape.OTHER,
                "",
                () -> {
                    expressions.operand(left, Shape.OTHER, "", true);
                    queries.out.write(" " + operator + (all ? " ALL (" : " ANY ("));
                    expressions.operand(array, Shape.OTHER, "", false);
                    queries.out.write(")");
                });
    }

    PrintedExpression quantified(Expr.SubqueryComparison any) {
        List<Expr> fields = any.left() instanceof Expr.Row row ? row.fields() : List.of(any.left());
        List<SqlType> columns = queries.types(any.query().body());
        if (fields.size() != columns.size()) throw QueryMeaning.unprintable(any);
        List<PrintedExpression> left =
                IntStream.range(0, fields.size())
                        .mapToObj(i ->
                                expressions.converted(
                                        fields.get(i),
                                        operandTypes(
                                                        any.operator(),
                                                        expressions.type(fields.get(i)),
                                                        columns.get(i))
                                                .getFirst()))
                        .toList();
        SqlType first = expressions.type(fields.getFirst());
        String operator =
                fields.size() == 1 && isOfUser(any.operator(), first, columns.getFirst())
                        ? spelling(any.operator(), first, columns.getFirst())
                        : spelling(any.operator());
        String words =
                any.all() ? operator + " ALL" : operator.equals("=") ? "IN" : operator + " ANY";
        boolean isRow = left.size() > 1;
        return new PrintedExpression(
                Shape.TEST,
                () -> {
                    // The pretty form would leave an operand with a weaker operator bare.
                    boolean enclosed =
                            isRow
                                    || (queries.pretty
                                            && List.of(Shape.AND, Shape.OR, Shape.NOT)
                                                    .contains(left.getFirst().shape()));
                    expressions
                            .enclosed(
                                    enclosed ? "((" : "(",
                                    left,
                                    (enclosed ? ") " : " ") + words + " (")
                            .write();
                    queries.subquery(any.query());
                    queries.out.write("))");
                });
    }
}
