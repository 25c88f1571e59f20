package io.capstan.sql.type;

import static io.capstan.sql.type.CastContext.ASSIGNMENT;
import static io.capstan.sql.type.CastContext.IMPLICIT;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Floats;
import io.capstan.sql.type.vector.DenseVector;
import io.capstan.sql.type.vector.Vector;
import io.capstan.sql.type.vector.VectorBytes;
import io.capstan.sql.type.vector.VectorKind;
import io.capstan.sql.type.vector.VectorParser;
import java.math.BigDecimal;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The types `vector`, `halfvec` and `sparsevec`. Their typmod is the number of dimensions.
record VectorType<V extends Vector>(VectorKind kind, Class<V> valueClass)
        implements TypeHandler<V> {
    /// An estimate of the heap that printing takes for each byte of the value.
    private static final int TEXT_HEAP_PER_BYTE = 20;

    @Override
    public V parse(SqlType type, String text, TypeContext context) {
        Vector vector = VectorParser.parse(kind, text);
        context.reserveValue(vector.sizeBytes());
        return valueClass.cast(vector);
    }

    @Override
    public String format(SqlType type, V value, TypeContext context) {
        context.reserveValue(TEXT_HEAP_PER_BYTE * value.sizeBytes());
        return value.toString();
    }

    @Override
    public V receive(WireReader in, SqlType type, TypeContext context) {
        return valueClass.cast(VectorBytes.read(in, kind));
    }

    @Override
    public void send(WireWriter out, SqlType type, V value, TypeContext context) {
        VectorBytes.write(out, value);
    }

    @Override
    public void writeKey(WireWriter out, SqlType type, V value) {
        VectorBytes.writeKey(out, value);
    }

    @Override
    public long sizeBytes(V value) {
        return value.sizeBytes();
    }

    @Override
    public OptionalInt typmod(int dimensions) {
        if (dimensions >= 1 && dimensions <= kind.maxDimensions())
            return OptionalInt.of(dimensions);
        throw SqlErrors.of(
                SqlState.INVALID_PARAMETER_VALUE,
                "dimensions for type %s %s",
                kind.sqlName(),
                dimensions < 1 ? "must be at least 1" : "cannot exceed " + kind.maxDimensions());
    }

    @Override
    public V fit(SqlType type, V value, boolean explicit) {
        VectorKind.checkExpected(type.typmod(), value.dimensions());
        return value;
    }

    /// Casts are implicit only towards `sparsevec`, so that mixed operands have one best operator.
    @Override
    public @Nullable Conversion conversion(SqlType from, SqlType to) {
        if (!from.kind().isVector() || !to.kind().isVector()) return null;
        VectorKind target = kindOf(to);
        return Conversion.immutable(
                kindOf(from) == VectorKind.VECTOR || target == VectorKind.SPARSEVEC
                        ? IMPLICIT
                        : ASSIGNMENT,
                value -> ((Vector) value).as(target));
    }

    /// For two types of which exactly one is an array.
    static @Nullable Conversion arrayConversion(SqlType from, SqlType to) {
        if (to.is(SqlType.FLOAT4.array()) && from.kind().isVector()) {
            VectorKind source = kindOf(from);
            return source == VectorKind.SPARSEVEC
                    ? null
                    : Conversion.immutable(
                            source == VectorKind.VECTOR ? IMPLICIT : ASSIGNMENT,
                            value -> toArray((DenseVector) value));
        }
        if (to.isArray() || !to.kind().isVector() || !isElement(from.element())) return null;
        VectorKind target = kindOf(to);
        return Conversion.immutable(ASSIGNMENT, array -> fromArray(target, (ArrayValue) array));
    }

    private static boolean isElement(SqlType type) {
        return type.is(SqlType.INT4)
                || type.is(SqlType.FLOAT4)
                || type.is(SqlType.FLOAT8)
                || type.is(SqlType.NUMERIC);
    }

    private static VectorKind kindOf(SqlType type) {
        return VectorKind.valueOf(type.kind().name());
    }

    private static ArrayValue toArray(DenseVector vector) {
        return ArrayValue.of(
                IntStream.range(0, vector.dimensions()).mapToObj(vector::element).toList());
    }

    private static Vector fromArray(VectorKind target, ArrayValue array) {
        if (array.dimensions().size() > 1)
            throw new SqlException(SqlState.DATA_EXCEPTION, "array must be 1-D");
        if (array.elements().stream().anyMatch(Objects::isNull))
            throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "array must not contain nulls");
        target.checkDimensions(array.size());
        float[] elements = new float[array.size()];
        int count = 0;
        for (Object element : array.elements()) {
            float number = toFloat(Objects.requireNonNull(element));
            // As in pgvector, a number out of range is reported before any that is not finite.
            elements[count++] = Float.isFinite(number) ? target.element(number) : number;
        }
        return Vector.of(target, elements);
    }

    private static float toFloat(Object number) {
        return number instanceof BigDecimal decimal
                ? Floats.parseFloat(decimal.toPlainString())
                : ((Number) number).floatValue();
    }
}
