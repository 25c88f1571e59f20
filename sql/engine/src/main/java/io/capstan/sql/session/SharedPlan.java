package io.capstan.sql.session;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The plan of the statements that have one [shape][StatementShape]. Their [PlainConstants] are its
/// last parameters. It is never planned again: once it is outdated, a statement plans its own text.
final class SharedPlan {
    /// It leaves out `now` and `today`, which depend on the transaction.
    private static final Pattern ABSOLUTE_TIME = Pattern.compile("\\d[-+:.\\d TZ]*");

    private static final long BYTES_PER_RESULT_COLUMN = 256;

    final Statement syntax;
    final RowPlan plan;
    final CatalogNamespace names;

    /// How many of the parameters the client sends.
    private final int ownParameters;

    /// Until then, the types that it has inferred for the client's parameters need no check.
    long typesVerifiedMicros = Long.MIN_VALUE;

    private boolean isDropped;

    SharedPlan(Statement syntax, RowPlan plan, CatalogNamespace names, int ownParameters) {
        this.syntax = syntax;
        this.plan = plan;
        this.names = names;
        this.ownParameters = ownParameters;
    }

    long sizeBytes() {
        return plan.sizeBytes()
                + BYTES_PER_RESULT_COLUMN * plan.columns().map(List::size).orElse(0);
    }

    List<SqlType> clientsTypes() {
        return plan.parameterTypes().subList(0, ownParameters);
    }

    SqlType typeOfConstant(int index) {
        return plan.parameterTypes().get(ownParameters + index);
    }

    /// Whether a text of this type can be read before its statement begins, without the catalog.
    static boolean canRead(SqlType type) {
        if (type.userType() != null || type.isArray()) return false;
        return switch (type.kind()) {
            case BOOL, INT2, INT4, INT8, NUMERIC, FLOAT4, FLOAT8, TEXT, VARCHAR, BPCHAR -> true;
            case BYTEA, UUID, JSON, JSONB, DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> true;
            default -> false;
        };
    }

    /// Null if the statement must plan its own text, which also finds an invalid constant.
    Object @Nullable [] read(List<String> constants, TypeContext context) {
        Object[] values = new Object[constants.size()];
        for (int i = 0; i < values.length; i++) {
            SqlType type = typeOfConstant(i);
            if (type.category() == 'D' && !ABSOLUTE_TIME.matcher(constants.get(i)).matches())
                return null;
            try {
                values[i] = TextFormat.parse(type, constants.get(i), context);
            } catch (SqlException _) {
                return null;
            }
        }
        return values;
    }

    /// No later statement will get it.
    void drop(VariantMemory variants) {
        isDropped = true;
        variants.release(this);
    }

    boolean isDropped() {
        return isDropped;
    }
}
