package io.capstan.sql.syntax;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// `WHERE CURRENT OF cursor`. It is kept as a call of a function without a name, which no statement
/// can write, and whose argument gives the cursor's name.
public final class CurrentOf {
    private CurrentOf() {}

    public static Expr condition(Expr cursorName) {
        return Expr.FunctionCall.of(
                new QualifiedName(null, null, "", cursorName.position()), List.of(cursorName));
    }

    /// The cursor's name, if `where` is such a condition.
    public static Optional<Expr> cursorName(@Nullable Expr where) {
        return where instanceof Expr.FunctionCall call && call.name().name().isEmpty()
                ? Optional.of(call.arguments().getFirst())
                : Optional.empty();
    }
}
