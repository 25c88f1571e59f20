package io.capstan.sql.function;

import static java.util.Objects.requireNonNull;

import io.capstan.core.Bytes;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.time.Interval;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The arguments of one call, already cast to the types of the parameters. The typed getters must
/// not be used for a NULL, which only functions that accept NULLs can get.
public final class Arguments {
    private final ResolvedCall call;
    private final FunctionContext context;
    private final @Nullable Object[] values;

    Arguments(ResolvedCall call, FunctionContext context, @Nullable Object[] values) {
        this.call = call;
        this.context = context;
        this.values = values;
    }

    public FunctionContext context() {
        return context;
    }

    public ResolvedCall call() {
        return call;
    }

    /// The caller must not change the array.
    public @Nullable Object[] all() {
        return values;
    }

    public int count() {
        return values.length;
    }

    /// Whether an optional argument was given and is not NULL.
    public boolean has(int index) {
        return index < values.length && values[index] != null;
    }

    public SqlType type(int index) {
        return call.argumentTypes().get(index);
    }

    public boolean isNull(int index) {
        return values[index] == null;
    }

    public @Nullable Object nullable(int index) {
        return values[index];
    }

    public Object value(int index) {
        return requireNonNull(values[index]);
    }

    public boolean bool(int index) {
        return (Boolean) value(index);
    }

    public int int4(int index) {
        return (int) int8(index);
    }

    /// Any value that is a `Long`: also an OID, a date, a time or a timestamp.
    public long int8(int index) {
        return (Long) value(index);
    }

    public double float8(int index) {
        return number(index).doubleValue();
    }

    public Number number(int index) {
        return (Number) value(index);
    }

    public String text(int index) {
        return (String) value(index);
    }

    public String textOr(int index, String ifOmitted) {
        return has(index) ? text(index) : ifOmitted;
    }

    public int int4Or(int index, int ifOmitted) {
        return has(index) ? int4(index) : ifOmitted;
    }

    public Bytes bytes(int index) {
        return (Bytes) value(index);
    }

    public Interval interval(int index) {
        return (Interval) value(index);
    }

    public Json jsonb(int index) {
        return (Json) value(index);
    }

    public ArrayValue array(int index) {
        return (ArrayValue) value(index);
    }

    /// An argument of any type in its text format.
    public String formatted(int index) {
        return TextFormat.format(type(index), value(index), context);
    }

    /// A result of a function with several result columns.
    public RecordValue record(@Nullable Object... columns) {
        return new RecordValue(
                call.resultType().fields(), Arrays.<@Nullable Object>asList(columns));
    }

    /// Swaps the two values, but not their types.
    Arguments swapped() {
        return new Arguments(call, context, new @Nullable Object[] {values[1], values[0]});
    }
}
