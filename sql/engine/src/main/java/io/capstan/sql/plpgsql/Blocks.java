package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compiles a block: its declarations, its statements and its handlers. With handlers, the
/// statements run in a subtransaction.
record Blocks(Compilation unit, Source in) {
    private record Handler(List<String> conditions, Step body) {}

    private record Handlers(Variable state, Variable message, List<Handler> all) {}

    Blocks(Compilation unit) {
        this(unit, unit.in);
    }

    Step block(@Nullable String name) {
        var label = new Jump.Label(name, false);
        return unit.within(
                label,
                () -> {
                    Step declarations = new Declarations(unit).section();

                    in.expect("begin");
                    var statements = new Statements(unit);
                    Step body = statements.sequence();
                    Step guarded =
                            in.accept("exception") ? guard(body, handlers()).onThread() : body;
                    in.expect("end");
                    statements.endLabel(name);
                    return call -> {
                        var _ = declarations.run(call);
                        return label.leave(guarded.run(call));
                    };
                });
    }

    private Handlers handlers() {
        Variable state = unit.declare("sqlstate", SqlType.TEXT, true, false);
        Variable message = unit.declare("sqlerrm", SqlType.TEXT, true, false);
        List<Handler> all = new ArrayList<>();
        do {
            in.expect("when");
            List<String> conditions = new ArrayList<>();
            do
                conditions.addAll(
                        in.accept("others") ? List.of(Conditions.OTHERS) : Conditions.read(in));
            while (in.accept("or"));
            in.expect("then");
            all.add(new Handler(conditions, new Statements(unit).sequence()));
        } while (in.at("when"));
        return new Handlers(state, message, all);
    }

    private static Step guard(Step body, Handlers handlers) {
        return call -> {
            String place = call.place;
            @Nullable Jump[] jump = new Jump[1];
            SqlException error = call.session().inSubtransaction(() -> jump[0] = body.run(call));
            if (error == null) return jump[0];
            for (Handler handler : handlers.all()) {
                if (handler.conditions().stream()
                        .noneMatch(condition -> Conditions.matches(condition, error.code())))
                    continue;
                Program.locate(error, call);

                call.set(handlers.state(), error.code());
                call.set(handlers.message(), error.getMessage());
                call.place = place;
                return handle(error, handler.body(), call);
            }
            throw error;
        };
    }

    private static @Nullable Jump handle(SqlException error, Step handler, Activation call) {
        SqlException outer = call.handled;
        call.handled = error;
        try {
            return handler.run(call);
        } finally {
            call.handled = outer;
        }
    }
}
