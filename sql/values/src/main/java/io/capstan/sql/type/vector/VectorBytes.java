package io.capstan.sql.type.vector;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import java.nio.ByteBuffer;

/// The binary format of vectors, which is pgvector's and also what rows store, and their keys.
///
/// | type | binary format, big-endian |
/// | --- | --- |
/// | `vector` | 16 bits of dimensions, 16 zero bits, 32 bits for each element |
/// | `halfvec` | the same with 16 bits for each element |
/// | `sparsevec` | 32 bits each: dimensions, number of entries, zero, all indexes, all values |
///
/// Keys sort element by element, and a vector comes before the longer ones that begin with it.
public final class VectorBytes {
    /// What the key of a sparse vector has before each entry.
    private static final int NEGATIVE = 1;

    private static final int POSITIVE = 2;

    private VectorBytes() {}

    public static void write(WireWriter out, Vector vector) {
        switch (vector) {
            case DenseVector.Single single -> {
                out.i32(single.dimensions() << Short.SIZE);
                writeFloats(out, single.elements);
            }
            case DenseVector.Half half -> {
                out.i32(half.dimensions() << Short.SIZE);
                for (float element : half.elements)
                    out.lowBytes(Float.floatToFloat16(element), Short.BYTES);
            }
            case SparseVector sparse -> {
                out.i32(sparse.dimensions()).i32(sparse.entryCount()).i32(0);
                for (int index : sparse.indexes) out.i32(index);
                writeFloats(out, sparse.values);
            }
        }
    }

    private static void writeFloats(WireWriter out, float[] numbers) {
        for (float number : numbers) out.i32(Float.floatToRawIntBits(number));
    }

    public static Vector read(WireReader in, VectorKind kind) {
        if (kind == VectorKind.SPARSEVEC) return readSparse(in);
        int header = in.i32();
        int dimensions = header >> Short.SIZE;
        kind.checkDimensions(dimensions);
        requireZero((short) header);
        return DenseVector.of(
                kind,
                kind == VectorKind.HALFVEC
                        ? readHalves(in, dimensions)
                        : readFloats(in, dimensions));
    }

    private static SparseVector readSparse(WireReader in) {
        int dimensions = in.i32();
        int count = in.i32();
        int unused = in.i32();
        VectorKind.SPARSEVEC.checkDimensions(dimensions);
        SparseVector.checkEntries(count);
        if (count > dimensions)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "sparsevec cannot have more elements than dimensions");
        requireZero(unused);
        int[] indexes = new int[count];
        for (int i = 0; i < count; i++) indexes[i] = in.i32();
        return SparseVector.of(dimensions, indexes, readFloats(in, count));
    }

    private static float[] readFloats(WireReader in, int count) {
        float[] numbers = new float[count];
        in.raw(Float.BYTES * count).asBuffer().asFloatBuffer().get(numbers);
        return numbers;
    }

    private static float[] readHalves(WireReader in, int count) {
        ByteBuffer halves = in.raw(Short.BYTES * count).asBuffer();
        float[] numbers = new float[count];
        for (int i = 0; i < count; i++) numbers[i] = Float.float16ToFloat(halves.getShort());
        return numbers;
    }

    private static void requireZero(int unused) {
        if (unused != 0)
            throw SqlErrors.of(SqlState.DATA_EXCEPTION, "expected unused to be 0, not %s", unused);
    }

    /// Two zero bytes end it: the bits of every finite number are greater.
    ///
    /// A sparse vector sorts as its dense form does. So of two negative entries the earlier makes
    /// its vector the smaller one, and of two positive entries the greater one. Its end counts as a
    /// negative entry.
    public static void writeKey(WireWriter out, Vector vector) {
        switch (vector) {
            case DenseVector dense -> {
                for (float element : dense.elements) out.i32(sortable(element));
            }
            case SparseVector sparse -> {
                for (int i = 0; i < sparse.entryCount(); i++) {
                    if (sparse.value(i) < 0) out.u8(NEGATIVE).i32(sparse.index(i));
                    else out.u8(POSITIVE).i32(~sparse.index(i));
                    out.i32(sortable(sparse.value(i)));
                }
                out.u8(NEGATIVE).i32(sparse.dimensions());
            }
        }
        out.u8(0).u8(0);
    }

    /// Bits whose unsigned order is that of the numbers. Both zeros get the same.
    private static int sortable(float number) {
        int bits = Float.floatToRawIntBits(number + 0.0f);
        return bits < 0 ? ~bits : bits | Integer.MIN_VALUE;
    }
}
