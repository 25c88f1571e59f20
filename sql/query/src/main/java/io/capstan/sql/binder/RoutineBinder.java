package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.RoutineMatch;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds calls of the routines that users have defined. The bound call has one argument for each
/// parameter: names are resolved, defaults are filled in, and variadic arguments form an array.
record RoutineBinder(ExpressionBinder binder, Expr.FunctionCall call) {
    /// A call with more arguments fails with 54023.
    private static final int MAX_ARGUMENTS = 100;

    /// The chosen routine with its arguments, which are not converted yet.
    record Bound(RoutineMatch match, ResolvedCall function, List<Operand> operands) {}

    List<List<UserRoutine>> candidates() {
        return binder.scope().namespace().routines(call.name().schema(), call.name().name());
    }

    /// The arguments as written, without their names.
    List<Operand> operands() {
        if (call.arguments().size() > MAX_ARGUMENTS)
            throw SqlErrors.of(
                    SqlState.TOO_MANY_ARGUMENTS,
                    "cannot pass more than %s arguments to a function",
                    MAX_ARGUMENTS);
        return binder.operands(call.arguments().stream().map(RoutineBinder::value).toList());
    }

    /// Whether the last argument has the keyword VARIADIC.
    boolean passesArray() {
        return !call.arguments().isEmpty()
                && call.arguments().getLast() instanceof Expr.NamedArgument last
                && last.isVariadicMark();
    }

    private static Expr value(Expr argument) {
        return argument instanceof Expr.NamedArgument named ? value(named.value()) : argument;
    }

    private RoutineMatch.Shape shape() {
        List<String> names = new ArrayList<>();
        boolean passesArray = false;
        for (Expr written : call.arguments()) {
            passesArray = written instanceof Expr.NamedArgument marked && marked.isVariadicMark();
            Expr argument = passesArray ? ((Expr.NamedArgument) written).value() : written;
            String name = argument instanceof Expr.NamedArgument named ? named.name() : "";
            if (name.isEmpty() && !names.isEmpty() && !names.getLast().isEmpty())
                throw new SqlException(
                                SqlState.SYNTAX_ERROR,
                                "positional argument cannot follow named argument")
                        .at(Exprs.start(argument));
            if (!name.isEmpty() && names.contains(name))
                throw SqlErrors.of(
                                SqlState.SYNTAX_ERROR,
                                "argument name \"%s\" used more than once",
                                name)
                        .at(argument.position());
            names.add(name);
        }
        return new RoutineMatch.Shape(names, passesArray);
    }

    /// Null if the call means one of `builtIn`, or if there are some and nothing fits.
    @Nullable Bound bind(
            List<List<UserRoutine>> candidates,
            List<FunctionDefinition> builtIn,
            List<Operand> operands,
            boolean wantsProcedure) {
        String noun = wantsProcedure ? "procedure" : "function";
        RoutineMatch match =
                RoutineMatch.best(
                                withoutHidden(builtIn, candidates),
                                candidates,
                                shape(),
                                Operand.types(operands),
                                binder.scope().namespace().functions().ignoresDomains(),
                                () ->
                                        SqlErrors.of(
                                                        SqlState.AMBIGUOUS_FUNCTION,
                                                        "%s %s is not unique",
                                                        noun,
                                                        describe(operands))
                                                .withHint(
                                                        "Could not choose a best candidate "
                                                                + noun
                                                                + ". You might need to add explicit type casts."))
                        .orElse(null);
        if (match == null && builtIn.isEmpty()) throw undefined(noun, operands);
        if (match == null) return null;
        if (match.routine().isProcedure() != wantsProcedure)
            throw wrongKind(operands, wantsProcedure);
        List<Operand> arguments = inOrder(match, operands);
        FunctionDefinition definition = asWritten(match);
        ResolvedCall function =
                definition
                        .resolve(Operand.types(arguments))
                        .orElseThrow(() ->
                                new SqlException(
                                        SqlState.DATATYPE_MISMATCH,
                                        "arguments declared polymorphic are not all alike"));
        // An aggregate is always called immutable, whatever its functions do.
        binder.state()
                .noteRoutine(
                        definition.kind() == FunctionKind.AGGREGATE
                                ? Volatility.STABLE
                                : definition.volatility());
        binder.state().typeUses.noteCall(function);
        if (binder.scope().namespace().viewOid() == 0
                && !binder.scope().namespace().isForStoredText())
            binder.state().needs.noteNamed(match.routine().identity().oid());
        return new Bound(match, function, arguments);
    }

    /// Any routine of a user hides that of an extension.
    private List<FunctionDefinition> withoutHidden(
            List<FunctionDefinition> builtIn, List<List<UserRoutine>> candidates) {
        if (!builtIn.isEmpty() && builtIn.getFirst().extension() != null)
            return RoutineMatch.notHiddenBy(candidates, builtIn, shape());
        return call.name().schema() != null
                ? builtIn
                : RoutineMatch.notHiddenBy(
                        binder.scope().namespace().routinesBeforeBuiltIns(call.name().name()),
                        builtIn,
                        shape());
    }

    /// Stored text keeps the names of arguments, and leaves the defaults to the routine.
    private FunctionDefinition asWritten(RoutineMatch match) {
        FunctionDefinition whole = match.routine().definition();
        RoutineMatch.Shape shape = shape();
        if (!(whole.body() instanceof UserRoutine.ScalarBody body)
                || match.packsArray()
                || (shape.hasNames()
                        ? shape.passesArray()
                        : shape.names().size() == match.routine().parameters().size()))
            return whole;
        List<UserRoutine.WrittenArgument> written =
                IntStream.range(0, shape.names().size())
                        .mapToObj(i ->
                                new UserRoutine.WrittenArgument(
                                        match.positions().get(i), shape.names().get(i)))
                        .toList();
        return new FunctionDefinition(
                whole.signature(),
                whole.volatility(),
                whole.isStrict(),
                new UserRoutine.ScalarBody(body.identity(), written));
    }

    private List<Operand> inOrder(RoutineMatch match, List<Operand> operands) {
        UserRoutine routine = match.routine();
        int count = routine.parameters().size();
        List<Operand> arguments = new ArrayList<>();
        for (int position = 0; position < count; position++) {
            int given = match.positions().indexOf(position);
            if (given < 0)
                arguments.add(
                        defaultValue(
                                routine,
                                routine.defaults()
                                        .get(position - count + routine.defaults().size())));
            else if (match.isElement(given)) arguments.add(array(match, operands, given));
            else arguments.add(operands.get(given));
        }
        return arguments;
    }

    private Operand array(RoutineMatch match, List<Operand> operands, int first) {
        SqlType element =
                match.asCalled()
                        .resolve(Operand.types(operands))
                        .orElseThrow()
                        .argumentTypes()
                        .getLast();
        if (element.isArray())
            throw SqlErrors.of(
                            SqlState.UNDEFINED_OBJECT,
                            "could not find array type for data type %s",
                            element.displayName())
                    .because(SqlException.Reason.NOT_OF_CATALOG);
        return operands.get(first)
                .with(
                        new Composite.NewArray(
                                binder.coercions()
                                        .implicit(
                                                operands.subList(first, operands.size()), element),
                                element.array()));
    }

    /// A default sees neither the columns nor the variables of its caller.
    private Operand defaultValue(UserRoutine routine, String sql) {
        var own =
                new ExpressionBinder(
                        binder.state(),
                        Scope.root(
                                binder.scope().namespace().forDefaults(routine.identity().oid())),
                        Clause.COLUMN_DEFAULT);
        try {
            return new Operand(
                    binder.state().typeUses.insideView(() -> own.bind(Parser.parseExpression(sql))),
                    call.position());
        } catch (SqlException error) {
            throw error.withoutPosition();
        }
    }

    BoundProcedure procedure() {
        List<Operand> operands = operands();
        String schema = call.name().schema();
        List<FunctionDefinition> builtIn =
                schema == null || schema.equals("pg_catalog")
                        ? binder.scope().namespace().functions().overloads(call.name().name())
                        : List.of();
        Bound bound = bind(candidates(), builtIn, operands, true);
        if (bound == null)
            throw binder.scope()
                            .namespace()
                            .functions()
                            .find(call.name().name(), Operand.types(operands))
                            .isPresent()
                    ? wrongKind(operands, true)
                    : undefined("procedure", operands);
        ResolvedCall function = bound.function();
        List<Integer> outputs = bound.match().routine().outputPositions();
        if (outputs.size() == 1)
            function =
                    function.withResultType(
                            SqlType.record(
                                    List.of(
                                            new SqlType.Field(
                                                    function.columnName().orElseThrow(),
                                                    function.resultType()))));
        return new BoundProcedure(
                new Call(
                        function,
                        binder.coercions().arguments(function, bound.operands()),
                        Call.Notation.FUNCTION),
                outputs.stream().map(bound.match().positions()::indexOf).toList());
    }

    private SqlException undefined(String noun, List<Operand> operands) {
        return SqlErrors.of(
                        SqlState.UNDEFINED_FUNCTION,
                        "%s %s does not exist",
                        noun,
                        describe(operands))
                .withHint(
                        "No "
                                + noun
                                + " matches the given name and argument types. You might need to add explicit type casts.");
    }

    private SqlException wrongKind(List<Operand> operands, boolean wantsProcedure) {
        return SqlErrors.of(
                        SqlState.WRONG_OBJECT_TYPE,
                        "%s is %s procedure",
                        describe(operands),
                        wantsProcedure ? "not a" : "a")
                .withHint(
                        wantsProcedure
                                ? "To call a function, use SELECT."
                                : "To call a procedure, use CALL.");
    }

    private String describe(List<Operand> operands) {
        List<String> names = shape().names();
        return IntStream.range(0, operands.size())
                .mapToObj(i ->
                        (names.get(i).isEmpty() ? "" : names.get(i) + " => ")
                                + operands.get(i).type().displayName())
                .collect(Collectors.joining(", ", call.name() + "(", ")"));
    }
}
