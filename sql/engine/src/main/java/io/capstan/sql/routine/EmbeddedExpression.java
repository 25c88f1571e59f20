package io.capstan.sql.routine;

import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An expression in the body of a function. It means `SELECT expression`, but one that needs no
/// rows is evaluated directly over the frame's slots.
public final class EmbeddedExpression extends Embedded {
    public static final String PREFIX = "SELECT ";

    private final EmbeddedStatement query;
    private final @Nullable Expr sole;
    private StatementBinder.@Nullable Direct direct;
    private SqlType type = SqlType.TEXT;

    /// `syntax` is that of the text after [#PREFIX].
    public EmbeddedExpression(String text, Query syntax, VariableScope scope, String contextLabel) {
        super(text, scope, contextLabel);
        query = new EmbeddedStatement(text, syntax, scope, contextLabel, PREFIX.length());
        sole = syntax.soleExpression();
    }

    /// The type of the value that [#evaluate] has just returned.
    public SqlType type() {
        return type;
    }

    public @Nullable Object evaluate(Frame frame) {
        if (sole != null && !isBoundFor(frame)) bindDirectly(sole, frame);
        StatementBinder.Direct bound = direct;
        // A STABLE routine or `lo_get` sees what its statement sees, so a VOLATILE caller must
        // begin one.
        if (bound == null || (bound.readsSnapshot() && !frame.isReadOnly()))
            return evaluateQuery(frame);
        if (!bound.namedRoutines().isEmpty())
            frame.session().requireReachable(bound.namedRoutines());
        Object value = bound.expression().evaluate(frame.execution(bound.slotCount()));
        type = bound.type();
        return value;
    }

    private void bindDirectly(Expr expr, Frame frame) {
        try {
            direct =
                    this.<StatementBinder.@Nullable Direct>bind(
                            frame,
                            variables ->
                                    StatementBinder.forDefinitions(frame.session().names())
                                            .withVariables(variables)
                                            .direct(expr));
        } catch (SqlException error) {
            throw located(error, PREFIX.length());
        }
    }

    private @Nullable Object evaluateQuery(Frame frame) {
        List<@Nullable Object[]> rows = new ArrayList<>(2);
        List<SqlType.Field> columns =
                Objects.requireNonNull(query.run(frame, 2, rows).rowType()).fields();
        if (columns.size() != 1)
            throw SqlErrors.of(SqlState.SYNTAX_ERROR, "query returned %s columns", columns.size())
                    .addContext("query: " + text());
        if (rows.size() > 1)
            throw new SqlException(
                            SqlState.CARDINALITY_VIOLATION, "query returned more than one row")
                    .addContext("query: " + text());
        type = columns.getFirst().type();
        return rows.isEmpty() ? null : rows.getFirst()[0];
    }
}
