package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.function.Volatility;
import java.util.List;

/// The properties of a routine that ALTER can change. `parallel`, `cost` and `rows` are kept for
/// the catalog alone.
///
/// @param rows 0 unless it returns a set
/// @param settings what its SET clauses say, each as `name=value`
public record RoutineOptions(
        Volatility volatility,
        boolean isStrict,
        boolean isSecurityDefiner,
        boolean isLeakproof,
        String parallel,
        float cost,
        float rows,
        List<String> settings) {
    public static final float DEFAULT_COST = 100;
    public static final float DEFAULT_ROWS = 1000;

    public static RoutineOptions usual(boolean returnsSet) {
        return new RoutineOptions(
                Volatility.VOLATILE,
                false,
                false,
                false,
                "unsafe",
                DEFAULT_COST,
                returnsSet ? DEFAULT_ROWS : 0,
                List.of());
    }

    static RoutineOptions read(WireReader in) {
        return new RoutineOptions(
                FieldCodec.readConstant(in, Volatility.values()),
                in.bool(),
                in.bool(),
                in.bool(),
                in.text(),
                Float.intBitsToFloat(in.i32()),
                Float.intBitsToFloat(in.i32()),
                FieldCodec.readList(in, WireReader::text));
    }

    void write(WireWriter out) {
        out.text(volatility.name())
                .bool(isStrict)
                .bool(isSecurityDefiner)
                .bool(isLeakproof)
                .text(parallel);
        out.i32(Float.floatToIntBits(cost)).i32(Float.floatToIntBits(rows));
        FieldCodec.writeList(out, settings, WireWriter::text);
    }
}
