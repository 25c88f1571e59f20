package io.capstan.sql.plpgsql;

import io.capstan.sql.binder.Variables;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.TriggerCall;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.routine.Converter;
import io.capstan.sql.routine.ResultSet;
import io.capstan.sql.routine.RoutineBody;
import io.capstan.sql.routine.RoutineSession;
import io.capstan.sql.routine.Specialization;
import io.capstan.sql.routine.TriggerColumns;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The compiled body of a PL/pgSQL function, procedure or DO block.
public final class Program implements RoutineBody {
    private static final List<String> TRIGGER_TEXTS = List.of("tg_when", "tg_level", "tg_op");

    /// The node must have room for the tokens and trees of a longer body.
    private static final int MIN_COUNTED_LENGTH = 64 << 10;

    private static final long BYTES_PER_TOKEN = 240;

    private final Specialization routine;
    private final List<Variable> passed = new ArrayList<>();
    private final List<Variable> triggerVariables = new ArrayList<>();
    private final List<Variable> outputs;
    private final Converter converter = new Converter();
    private final Step body;
    private final int slotCount;
    private TriggerCall.@Nullable Trigger lastTrigger;
    private @Nullable ArrayValue triggerArguments;

    /// Fails for errors of syntax, and for unknown variables and types.
    public Program(Specialization routine, RoutineSession session) {
        this.routine = routine;
        String text = routine.definition().body().text();
        Source in = null;
        try {
            if (text.length() >= MIN_COUNTED_LENGTH)
                session.context()
                        .functions()
                        .reserveValue(BYTES_PER_TOKEN * Parser.countTokens(text));
            in = new Source(text);
            var unit = new Compilation(in, routine, session, conflict(in, session));
            declareParameters(unit);
            if (routine.definition().isTrigger()) declareTriggerVariables(unit);
            unit.scope = unit.scope.with(Activation.FOUND.name(), Activation.FOUND);
            body = new Blocks(unit).block(new Statements(unit).label());
            in.accept(";");
            if (!in.atEnd()) throw in.syntaxError();
            outputs = unit.outputs;
            slotCount = unit.slotCount();
        } catch (SqlException error) {
            if (error.position() != SqlException.NO_POSITION) throw error.inInternalQuery(text, 0);
            throw error.addContext(
                    "compilation of PL/pgSQL function \""
                            + routine.definition().name()
                            + "\" near line "
                            + (in == null ? 1 : in.line()));
        }
    }

    private static Variables.Conflict conflict(Source in, RoutineSession session) {
        String chosen = session.setting("plpgsql.variable_conflict");
        while (in.accept("#")) {
            if (in.accept("variable_conflict")) {
                if (!in.at("error", "use_variable", "use_column")) throw in.syntaxError();
                chosen = in.syntax();
            } else if (!in.accept("print_strict_params", "option")) throw in.syntaxError();
            in.next();
        }
        for (Variables.Conflict conflict : Variables.Conflict.values())
            if (conflict.name().equalsIgnoreCase(chosen)) return conflict;
        return Variables.Conflict.ERROR;
    }

    private void declareParameters(Compilation unit) {
        RoutineDefinition definition = routine.definition();
        for (int i = 0; i < definition.parameters().size(); i++) {
            RoutineDefinition.Parameter parameter = definition.parameters().get(i);
            String number = "$" + (i + 1);
            if (unit.scope.isDeclaredInBlock(parameter.name()))
                throw SqlErrors.of(
                        SqlState.INVALID_FUNCTION_DEFINITION,
                        "parameter name \"%s\" used more than once",
                        parameter.name());
            Variable variable =
                    unit.declare(
                            parameter.name().isEmpty() ? number : parameter.name(),
                            routine.parameterTypes().get(i));
            unit.scope = unit.scope.with(number, variable);
            if (definition.isPassed(parameter)) passed.add(variable);
            if (parameter.mode().isOutput()) unit.outputs.add(variable);
        }
        if (unit.outputs.isEmpty() && definition.result() instanceof DeclaredType.Polymorphic)
            unit.declare("$0", routine.resultType());
    }

    /// In the order in which [#fire] sets them.
    private void declareTriggerVariables(Compilation unit) {
        for (String name : List.of("new", "old"))
            triggerVariables.add(unit.declare(name, SqlType.RECORD));
        for (String name : TRIGGER_TEXTS) triggerVariables.add(unit.declare(name, SqlType.TEXT));
        for (String name : List.of("tg_name", "tg_relname", "tg_table_name", "tg_table_schema"))
            triggerVariables.add(unit.declare(name, SqlType.NAME));
        triggerVariables.add(unit.declare("tg_relid", SqlType.OID));
        triggerVariables.add(unit.declare("tg_nargs", SqlType.INT4));
        triggerVariables.add(unit.declare("tg_argv", SqlType.TEXT.array()));
        triggerVariables.add(unit.declare(TriggerColumns.SOURCE, SqlType.VOID));
    }

    @Override
    public @Nullable Object call(
            RoutineSession session, @Nullable Object[] arguments, @Nullable ResultSet results) {
        if (routine.definition().isTrigger())
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "trigger functions can only be called as triggers");
        var call = new Activation(session, slotCount, routine, results);
        for (int i = 0; i < arguments.length; i++) call.pass(passed.get(i), arguments[i]);
        session.enter(call);
        try {
            return result(call, body.run(call) != null);
        } catch (SqlException error) {
            throw locate(error, call);
        } finally {
            session.leave();
            call.close();
        }
    }

    private @Nullable Object result(Activation call, boolean returned) {
        if (routine.definition().returnsSet()) return null;
        if (!outputs.isEmpty()) return Returns.outputValue(outputs, routine, call);
        if (routine.returnsVoid()) return "";
        requireReturn(call, returned, "function");
        call.place = "while casting return value to function's return type";
        SqlType type = routine.resultType();
        if (!routine.returnsRow())
            return converter.convert(call.result, call.resultType, type, call.functions());
        RecordValue row =
                Returns.row(
                        call.result,
                        type,
                        "returned record type does not match expected record type");
        return type.isDomain() ? converter.convert(row, type.base(), type, call.functions()) : row;
    }

    private static void requireReturn(Activation call, boolean returned, String kind) {
        if (returned) return;
        call.place = "";
        throw SqlErrors.of(
                SqlState.FUNCTION_EXECUTED_NO_RETURN_STATEMENT,
                "control reached end of %s without RETURN",
                kind);
    }

    public @Nullable RecordValue fire(RoutineSession session, TriggerCall firing) {
        TriggerCall.Trigger trigger = firing.trigger();
        var call = new Activation(session, slotCount, routine, null);
        call.setRecord(triggerVariables.get(0), null, trigger.rowType());
        call.setRecord(triggerVariables.get(1), null, trigger.rowType());
        @Nullable Object[] values = {
            firing.newRow(),
            firing.oldRow(),
            trigger.timing(),
            trigger.forEachRow() ? "ROW" : "STATEMENT",
            firing.operation(),
            trigger.name(),
            trigger.tableName(),
            trigger.tableName(),
            trigger.schemaName(),
            (long) trigger.tableOid(),
            (long) trigger.arguments().size(),
            argumentsOf(trigger),
            firing.systemValues()
        };
        System.arraycopy(
                values, 0, call.values(), triggerVariables.getFirst().slot(), values.length);
        call.setTransitionTables(firing.transitionTables(), trigger.rowType());
        session.enter(call);
        try {
            requireReturn(call, body.run(call) != null, "trigger procedure");
            call.place = "during function exit";
            return trigger.forEachRow()
                    ? Returns.row(
                            call.result,
                            trigger.rowType(),
                            "returned row structure does not match the structure of the triggering table")
                    : null;
        } catch (SqlException error) {
            throw locate(error, call);
        } finally {
            session.leave();
            call.close();
        }
    }

    private @Nullable ArrayValue argumentsOf(TriggerCall.Trigger trigger) {
        if (trigger.arguments().isEmpty()) return null;
        if (!trigger.equals(lastTrigger))
            triggerArguments = ArrayValue.startingAt(0, trigger.arguments());
        lastTrigger = trigger;
        return triggerArguments;
    }

    /// Adds the call's line to the CONTEXT, unless a handler has done that and raised the error
    /// again.
    static SqlException locate(SqlException error, Activation call) {
        if (!error.equals(call.located)) error.addContext(call.contextLine());
        call.located = error;
        return error;
    }
}
