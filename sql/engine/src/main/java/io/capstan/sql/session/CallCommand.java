package io.capstan.sql.session;

import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.binder.BoundProcedure;
import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The plan of CALL.
final class CallCommand implements Plan {
    private final SessionContext context;
    private final BoundProcedure procedure;
    private final BoundStatement bound;

    CallCommand(SessionContext context, Command.Call call, StatementBinder binder) {
        this.context = context;
        procedure = binder.procedure(call.procedure());
        bound = binder.finish();
    }

    List<Integer> outputArguments() {
        return procedure.outputArguments();
    }

    List<SqlType> parameterTypes() {
        return bound.parameterTypes();
    }

    @Override
    public Optional<List<ResultColumn>> columns() {
        if (outputArguments().isEmpty()) return Optional.empty();
        return Optional.of(
                procedure.call().type().fields().stream()
                        .map(field -> new ResultColumn(field.name(), field.type(), 0, 0))
                        .toList());
    }

    @Override
    public StatementResult run(@Nullable Object[] parameters) {
        Object result = procedure.call().evaluate(bound.start(context, parameters));
        if (outputArguments().isEmpty()) return StatementResult.of("CALL");
        if (!(result instanceof RecordValue row))
            throw new SqlException(SqlState.INTERNAL_ERROR, "procedure returned null record");
        return StatementResult.of("CALL", List.<@Nullable Object[]>of(row.values().toArray()));
    }
}
