package io.capstan.sql.function.extension;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.function.aggregate.FoldingAggregate;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.BitString;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import io.capstan.sql.type.vector.DenseVector;
import io.capstan.sql.type.vector.Distances;
import io.capstan.sql.type.vector.Vector;
import io.capstan.sql.type.vector.VectorKind;
import java.util.List;
import java.util.function.IntBinaryOperator;
import java.util.function.ToDoubleBiFunction;
import org.jspecify.annotations.Nullable;

/// The functions and operators of the extension `vector`, apart from its comparison operators.
///
/// Shards find them by name and argument types, so a change of a result needs a new cluster
/// version. None is replayable, which keeps their work off a session's event loop.
public final class VectorFunctions {
    public static final List<String> TYPES = List.of("vector", "halfvec", "sparsevec");

    private VectorFunctions() {}

    public static void register(FunctionRegistry registry) {
        FunctionRegistry all = registry.forTypes(TYPES.toArray(String[]::new));
        FunctionRegistry dense = registry.forTypes("vector", "halfvec");
        addDistances(all, dense);
        addBitDistances(registry);
        addArithmetic(dense);
        addComparisons(all);
        addCasts(registry, all);
        VectorAverage.register(dense);
        dense.scalar("vector_dims(T) int4", a -> (long) vector(a, 0).dimensions());
        dense.scalar("binary_quantize(T) bit", a -> signs(dense(a, 0)));
        dense.scalar(
                "subvector(T, int4, int4) T",
                a -> dense(a, 0).slice(a.int8(1) - 1, a.int8(1) - 1 + a.int8(2)));
        registry.scalar("vector_norm(vector) float8", a -> vector(a, 0).norm());
        registry.forTypes("halfvec", "sparsevec")
                .scalar("l2_norm(T) float8", a -> vector(a, 0).norm());
        all.scalar("l2_normalize(T) T", a -> vector(a, 0).normalized());
        all.scalar("T_send(T) bytea", a -> BinaryFormat.encode(a.type(0), a.value(0), a.context()));
    }

    private static void addDistances(FunctionRegistry all, FunctionRegistry dense) {
        addDistance(all, "<-> l2_distance", Distances::euclidean);
        addDistance(all, "<#> T_negative_inner_product", (a, b) -> -Distances.innerProduct(a, b));
        addDistance(all, "<=> cosine_distance", Distances::cosine);
        addDistance(all, "<+> l1_distance", Distances::taxicab);
        addDistance(all, "inner_product", Distances::innerProduct);
        addDistance(all, "T_l2_squared_distance", Distances::squaredEuclidean);
        addDistance(dense, "T_spherical_distance", Distances::spherical);
    }

    private static void addDistance(
            FunctionRegistry registry, String names, ToDoubleBiFunction<Vector, Vector> distance) {
        add(
                registry,
                names,
                "(T, T) float8",
                a -> distance.applyAsDouble(vector(a, 0), vector(a, 1)));
    }

    private static void addBitDistances(FunctionRegistry registry) {
        add(
                registry,
                "<~> hamming_distance",
                "(bit, bit) float8",
                a -> (double) countBits(a, (x, y) -> x ^ y));
        add(
                registry,
                "<%> jaccard_distance",
                "(bit, bit) float8",
                a -> {
                    double shared = countBits(a, (x, y) -> x & y);
                    return shared == 0 ? 1.0 : 1 - shared / countBits(a, (x, y) -> x | y);
                });
    }

    private static void addArithmetic(FunctionRegistry dense) {
        add(dense, "+ T_add", "(T, T) T", a -> dense(a, 0).plus(dense(a, 1)));
        add(dense, "- T_sub", "(T, T) T", a -> dense(a, 0).minus(dense(a, 1)));
        add(dense, "* T_mul", "(T, T) T", a -> dense(a, 0).times(dense(a, 1)));
        add(dense, "|| T_concat", "(T, T) T", a -> dense(a, 0).concat(dense(a, 1)));
        dense.aggregate(
                "sum(T) T",
                FoldingAggregate.of(DenseVector.class, (sum, row) -> sum.plus(dense(row, 0)))
                        .inRowOrder());
    }

    private static void addComparisons(FunctionRegistry all) {
        all.scalar("T_cmp(T, T) int4", a -> (long) Integer.signum(compare(a)));
        all.scalar("T_eq(T, T) bool", a -> compare(a) == 0);
        all.scalar("T_ne(T, T) bool", a -> compare(a) != 0);
        all.scalar("T_lt(T, T) bool", a -> compare(a) < 0);
        all.scalar("T_le(T, T) bool", a -> compare(a) <= 0);
        all.scalar("T_gt(T, T) bool", a -> compare(a) > 0);
        all.scalar("T_ge(T, T) bool", a -> compare(a) >= 0);
    }

    /// The functions behind the casts. They take a value, a typmod, and a flag without effect.
    private static void addCasts(FunctionRegistry registry, FunctionRegistry all) {
        all.scalar("T(T, int4, bool) T", VectorFunctions::cast);
        for (String element : List.of("int4", "float4", "float8", "numeric"))
            all.scalar("array_to_T(" + element + "[], int4, bool) T", VectorFunctions::cast);
        registry.forTypes("vector", "halfvec")
                .scalar("T_to_float4(T, int4, bool) float4[]", VectorFunctions::cast);
        for (String target : TYPES) {
            registry.forTypes(
                            TYPES.stream()
                                    .filter(source -> !source.equals(target))
                                    .toArray(String[]::new))
                    .scalar("T_to_" + target + "(T, int4, bool) " + target, VectorFunctions::cast);
        }
    }

    /// Spaces separate the names.
    private static void add(
            FunctionRegistry registry, String names, String types, FunctionBody.Scalar body) {
        for (String name : names.split(" ", -1)) registry.scalar(name + types, body);
    }

    private static @Nullable Object cast(Arguments a) {
        Object result =
                Casts.find(a.type(0), a.call().resultType(), CastContext.EXPLICIT)
                        .orElseThrow()
                        .apply(a.value(0), a.context());
        if (result instanceof Vector vector && a.int4(1) != SqlType.NO_TYPMOD)
            VectorKind.checkExpected(a.int4(1), vector.dimensions());
        return result;
    }

    private static int compare(Arguments a) {
        return Values.compare(a.type(0), a.value(0), a.value(1));
    }

    private static BitString signs(DenseVector vector) {
        return BitString.of(vector.dimensions(), i -> vector.element(i) > 0);
    }

    /// The ones in the combination of both arguments.
    private static int countBits(Arguments a, IntBinaryOperator combination) {
        var left = (BitString) a.value(0);
        var right = (BitString) a.value(1);
        if (left.length() != right.length())
            throw SqlErrors.of(
                    SqlState.DATA_EXCEPTION,
                    "different bit lengths %s and %s",
                    left.length(),
                    right.length());
        int count = 0;
        for (int i = 0; i < left.bytes().length(); i++)
            count +=
                    Integer.bitCount(
                            combination.applyAsInt(left.bytes().at(i), right.bytes().at(i)) & 0xff);
        return count;
    }

    private static Vector vector(Arguments a, int index) {
        return (Vector) a.value(index);
    }

    private static DenseVector dense(Arguments a, int index) {
        return (DenseVector) a.value(index);
    }
}
