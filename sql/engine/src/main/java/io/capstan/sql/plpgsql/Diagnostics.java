package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Lexeme;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// GET DIAGNOSTICS, about the last statement, and GET STACKED DIAGNOSTICS, about a handler's error.
record Diagnostics(boolean stacked, List<Assignment> assignments) implements Step {
    private enum Item {
        ROW_COUNT,
        PG_CONTEXT,
        RETURNED_SQLSTATE,
        MESSAGE_TEXT,
        PG_EXCEPTION_DETAIL,
        PG_EXCEPTION_HINT,
        PG_EXCEPTION_CONTEXT,
        COLUMN_NAME,
        CONSTRAINT_NAME,
        PG_DATATYPE_NAME,
        TABLE_NAME,
        SCHEMA_NAME
    }

    private record Assignment(Target target, Item item) {}

    static Statements.Compiled compile(Compilation unit) {
        Source in = unit.in;
        Lexeme keyword = in.next();
        boolean stacked = !in.accept("current") && in.accept("stacked");
        in.expect("diagnostics");
        List<Assignment> assignments = new ArrayList<>();
        do {
            Lexeme first = in.current();
            Target target = unit.target();
            if (in.at("[") || (target.variable().isRow() && !(target instanceof Target.Field)))
                throw Source.error("\"" + first.value() + "\" is not a scalar variable", first);
            if (!in.accept("=", ":=")) throw in.syntaxError();
            Item item =
                    Stream.of(Item.values())
                            .filter(known -> in.syntax().equalsIgnoreCase(known.name()))
                            .findFirst()
                            .orElseThrow(() -> in.errorHere("unrecognized GET DIAGNOSTICS item"));
            in.next();
            if (item != Item.PG_CONTEXT && stacked == (item == Item.ROW_COUNT))
                throw Source.error(
                        "diagnostics item "
                                + item
                                + " is not allowed in GET "
                                + (stacked ? "STACKED" : "CURRENT")
                                + " DIAGNOSTICS",
                        keyword);
            assignments.add(new Assignment(target, item));
        } while (in.accept(","));
        return new Statements.Compiled(
                stacked ? "GET STACKED DIAGNOSTICS" : "GET DIAGNOSTICS",
                new Diagnostics(stacked, assignments));
    }

    @Override
    public @Nullable Jump run(Activation call) {
        if (stacked && call.handled == null)
            throw new SqlException(
                    SqlState.STACKED_DIAGNOSTICS_ACCESSED_WITHOUT_ACTIVE_HANDLER,
                    "GET STACKED DIAGNOSTICS cannot be used outside an exception handler");
        for (Assignment assignment : assignments) {
            Item item = assignment.item();
            if (item == Item.ROW_COUNT)
                assignment.target().assign(call, call.rowCount, SqlType.INT8);
            else
                assignment
                        .target()
                        .assign(
                                call,
                                item == Item.PG_CONTEXT
                                        ? call.session().callStack()
                                        : Objects.requireNonNullElse(
                                                of(
                                                        Objects.requireNonNull(call.handled),
                                                        item,
                                                        call),
                                                ""),
                                SqlType.TEXT);
        }
        return null;
    }

    private static @Nullable String of(SqlException error, Item item, Activation call) {
        return switch (item) {
            case RETURNED_SQLSTATE -> error.code();
            case MESSAGE_TEXT -> error.getMessage();
            case PG_EXCEPTION_DETAIL -> error.detail();
            case PG_EXCEPTION_HINT -> error.hint();
            case PG_EXCEPTION_CONTEXT -> error.context() + callers(call);
            case COLUMN_NAME -> error.column();
            case CONSTRAINT_NAME -> error.constraint();
            case PG_DATATYPE_NAME -> error.dataType();
            case TABLE_NAME -> error.table();
            case SCHEMA_NAME -> error.schema();
            case ROW_COUNT, PG_CONTEXT ->
                    throw new IllegalArgumentException(item + " is not about an error");
        };
    }

    /// The error has not yet passed the calls around this one.
    private static String callers(Activation call) {
        return call.session().callStack().substring(call.contextLine().length());
    }
}
