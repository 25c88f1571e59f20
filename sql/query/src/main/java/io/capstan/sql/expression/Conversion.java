package io.capstan.sql.expression;

import io.capstan.sql.function.Volatility;
import io.capstan.sql.type.Cast;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A cast, written or implied.
public record Conversion(Expression operand, Cast cast, SqlType type, CastContext context)
        implements Expression {
    /// The value with another collation: COLLATE if the context is explicit.
    public static Conversion collating(
            Expression value, @Nullable Collation collation, CastContext context) {
        SqlType type = value.type();
        return new Conversion(
                value,
                Casts.find(type, type, context).orElseThrow(),
                type.withCollation(collation),
                context);
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        return cast.apply(operand.evaluate(execution), execution.functions());
    }

    @Override
    public List<Expression> operands() {
        return List.of(operand);
    }

    @Override
    public Volatility volatility() {
        return cast.isImmutable() || operand.type().isUnknown()
                ? Volatility.IMMUTABLE
                : Volatility.STABLE;
    }

    @Override
    public String sql() {
        Collation collation = type.collation();
        if (type.withCollation(null).equals(operand.type().withCollation(null))) {
            return context == CastContext.EXPLICIT && collation != null
                    ? "(" + operand.sql() + " COLLATE " + collation.sqlName() + ")"
                    : operand.sql();
        }
        if (operand.type().isUnknown()) {
            return operand.sql() + "::" + sql(type);
        }
        return context == CastContext.ASSIGNMENT
                ? operand.sql()
                : "(" + operand.sql() + ")::" + sql(type);
    }

    /// A cast to `character` would mean `character(1)`.
    static String sql(SqlType type) {
        boolean unlimitedCharacter =
                type.kind() == TypeKind.BPCHAR
                        && type.domain() == null
                        && type.typmod() == SqlType.NO_TYPMOD;
        return unlimitedCharacter ? "bpchar" + (type.isArray() ? "[]" : "") : type.format();
    }
}
