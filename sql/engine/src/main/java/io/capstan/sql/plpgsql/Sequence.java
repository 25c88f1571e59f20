package io.capstan.sql.plpgsql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Statements that run one after the other. Each tells the call where it is, for CONTEXT.
final class Sequence implements Step {
    /// A statement, and how CONTEXT names its place: `line 3 at assignment`.
    record Located(String place, Step step) {}

    private final Located[] statements;

    Sequence(List<Located> statements) {
        this.statements = statements.toArray(Located[]::new);
    }

    @Override
    public @Nullable Jump run(Activation call) {
        String enclosing = call.place;
        for (Located statement : statements) {
            call.place = statement.place();
            Jump jump = statement.step().run(call);
            if (jump != null) {
                call.place = enclosing;
                return jump;
            }
        }
        call.place = enclosing;
        return null;
    }
}
