package io.capstan.sql.function.aggregate;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.function.WindowRow;
import org.jspecify.annotations.Nullable;

/// The functions that rank a row within its partition or read another row of it.
public final class WindowFunctions {
    private WindowFunctions() {}

    public static void register(FunctionRegistry registry) {
        registry.window("row_number() int8", row -> row.index() + 1L);
        registry.window("rank() int8", row -> row.peerStart() + 1L);
        registry.window("dense_rank() int8", row -> row.peerGroup() + 1L);
        registry.window(
                "percent_rank() float8",
                row -> (double) row.peerStart() / Math.max(1, row.partitionSize() - 1));
        registry.window("cume_dist() float8", row -> (double) row.peerEnd() / row.partitionSize());
        registry.window("ntile(int4) int4", WindowFunctions::tile);
        registry.window("first_value(anyelement) anyelement", row -> inFrame(row, 0));
        registry.window(
                "last_value(anyelement) anyelement", row -> inFrame(row, row.frameSize() - 1L));
        registry.window("nth_value(anyelement, int4) anyelement", WindowFunctions::nth);
        registerNeighbour(registry, "lag", -1);
        registerNeighbour(registry, "lead", 1);
    }

    private static void registerNeighbour(FunctionRegistry registry, String name, int direction) {
        registry.window(name + "(anyelement) anyelement", row -> neighbour(row, direction, 1));
        registry.window(
                name + "(anyelement, int4) anyelement", row -> neighbour(row, direction, 2));
        registry.window(
                name + "(anycompatible, int4, anycompatible) anycompatible",
                row -> neighbour(row, direction, 3));
    }

    private static @Nullable Object neighbour(WindowRow row, int direction, int argumentCount) {
        Object distance = argumentCount > 1 ? row.argument(row.index(), 1) : Long.valueOf(1);
        if (distance == null) return null;
        long index = row.index() + direction * (Long) distance;
        if (row.hasRow(index)) return row.argument((int) index, 0);
        return argumentCount > 2 ? row.argument(row.index(), 2) : null;
    }

    /// The first tiles take one more row each if the rows do not divide evenly.
    private static @Nullable Long tile(WindowRow row) {
        if (!(row.argument(0, 0) instanceof Long tiles)) return null;
        if (tiles <= 0)
            throw new SqlException(
                    SqlState.INVALID_ARGUMENT_FOR_NTILE,
                    "argument of ntile must be greater than zero");
        long size = row.partitionSize() / tiles;
        long largerTiles = row.partitionSize() % tiles;
        return 1
                + (row.index() < largerTiles * (size + 1)
                        ? row.index() / (size + 1)
                        : (row.index() - largerTiles) / size);
    }

    private static @Nullable Object nth(WindowRow row) {
        if (!(row.argument(row.index(), 1) instanceof Long n)) return null;
        if (n <= 0)
            throw new SqlException(
                    SqlState.INVALID_ARGUMENT_FOR_NTH_VALUE,
                    "argument of nth_value must be greater than zero");
        return inFrame(row, n - 1);
    }

    private static @Nullable Object inFrame(WindowRow row, long n) {
        return n >= 0 && n < row.frameSize() ? row.argument(row.frameRow((int) n), 0) : null;
    }
}
