package io.capstan.sql.table.statistics;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.relation.ColumnStatistics;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.ValueEncoding;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The stored row with the statistics of a table's columns. It names their types, so it can be read
/// without the table's definition. These bytes are stored: only add to their end.
final class ColumnStatisticsCodec {
    private ColumnStatisticsCodec() {}

    static Bytes encode(List<ColumnStatistics> columns) {
        WireWriter out = new WireWriter().varint(columns.size());
        for (ColumnStatistics column : columns) {
            out.varint(column.number()).varint(column.type().withoutDefinition().oid());
            write(out, column.nullFraction()).varint(column.averageBytes());
            write(out, column.distinct()).varint(column.commonValues().size());
            for (ColumnStatistics.CommonValue common : column.commonValues()) {
                ValueEncoding.write(out, column.type(), common.value());
                write(out, common.frequency());
            }
            out.varint(column.histogram().size());
            for (Object bound : column.histogram()) ValueEncoding.write(out, column.type(), bound);
        }
        return out.take();
    }

    /// None for a row that is absent or damaged.
    static List<ColumnStatistics> decode(@Nullable Bytes row) {
        if (row == null) return List.of();
        var in = new WireReader(row);
        try {
            return list(in, () -> column(in));
        } catch (MalformedDataException _) {
            return List.of();
        }
    }

    private static ColumnStatistics column(WireReader in) {
        int number = in.varintAsInt();
        SqlType type =
                SqlType.byOid(in.varint())
                        .orElseThrow(() -> new MalformedDataException("an unknown type"));
        return new ColumnStatistics(
                number,
                type,
                number(in),
                in.varintAsInt(),
                number(in),
                list(in, () -> new ColumnStatistics.CommonValue(value(in, type), number(in))),
                list(in, () -> value(in, type)));
    }

    private static Object value(WireReader in, SqlType type) {
        Object value = ValueEncoding.read(in, type);
        if (value == null) throw new MalformedDataException("a listed value is null");
        return value;
    }

    private static <T> List<T> list(WireReader in, Supplier<T> element) {
        return Stream.generate(element).limit(in.count()).toList();
    }

    private static WireWriter write(WireWriter out, double number) {
        return out.i32(Float.floatToIntBits((float) number));
    }

    private static double number(WireReader in) {
        return Float.intBitsToFloat(in.i32());
    }
}
