package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.InSample;
import io.capstan.sql.plan.Source;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.type.SqlType;
import java.util.List;

/// Binds TABLESAMPLE as a condition on each row. Rows lie in no pages, so SYSTEM chooses them one
/// by one as BERNOULLI does.
record SampleBinder(ExpressionBinder binder, FromItem.Sample sample) {
    BoundFrom apply(BoundFrom from, QualifiedName name) {
        ScopeTable table = from.names().tables().getFirst();
        List<NamedValue> identity = table.systemColumns().get();
        if (identity.isEmpty())
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "TABLESAMPLE clause can only be applied to tables and materialized views")
                    .at(name.position());
        requireMethod();
        Expression percent =
                binder.coercions()
                        .argumentOf(
                                "TABLESAMPLE",
                                binder.operand(sample.arguments().getFirst()),
                                SqlType.FLOAT4);
        Expression seed =
                sample.seed() == null
                        ? binder.coercions().function("random")
                        : binder.coercions()
                                .argumentOf(
                                        "REPEATABLE",
                                        binder.operand(sample.seed()),
                                        SqlType.FLOAT8);
        if (sample.seed() == null) {
            binder.state().noteVolatileCall();
            binder.state().noteCalls(CalledFunctions.VOLATILE_QUERY);
        }
        var chosen = new InSample(binder.state().use(identity.get(1).value()), percent, seed);
        return new BoundFrom(
                Source.join(Source.JoinKind.INNER, from.source(), Source.oneRow(), chosen),
                from.names());
    }

    private void requireMethod() {
        QualifiedName method = sample.method();
        if (!method.toString().matches("(pg_catalog\\.)?(system|bernoulli)"))
            throw SqlErrors.of(
                            SqlState.UNDEFINED_OBJECT,
                            "tablesample method %s does not exist",
                            method)
                    .at(method.position());
        if (sample.arguments().size() != 1)
            throw SqlErrors.of(
                            SqlState.INVALID_TABLESAMPLE_ARGUMENT,
                            "tablesample method %s requires 1 argument, not %s",
                            method,
                            sample.arguments().size())
                    .at(method.position());
    }
}
