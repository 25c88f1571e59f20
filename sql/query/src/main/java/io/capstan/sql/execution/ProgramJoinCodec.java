package io.capstan.sql.execution;

import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.ExpressionReader;
import io.capstan.sql.expression.ExpressionWriter;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeCodec;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The bytes of the [ProgramJoin]s of a program. Each has its computed values, its type, the keys
/// of the large side, the types of the small side's columns and keys, its conditions, and its rows.
/// One with a partner has its storage id, columns and conditions in place of the types, and no
/// rows.
final class ProgramJoinCodec {
    /// By their numbers in the bytes.
    private static final List<JoinType> TYPES =
            List.of(JoinType.INNER, JoinType.LEFT, JoinType.SEMI, JoinType.ANTI);

    /// Added to the number of the type.
    private static final int HAS_PARTNER = 4;

    private ProgramJoinCodec() {}

    /// `read`: all references of the program. Throws once the program is too long.
    static void write(
            ProgramJoin join,
            List<SlotValue> read,
            ExpressionWriter expressions,
            Execution execution,
            WireWriter out) {
        RowProgramCodec.writeComputed(join.computed(), expressions, execution, out);
        JoinPartner partner = join.partner();
        out.u8(TYPES.indexOf(join.type()) + (partner == null ? 0 : HAS_PARTNER));
        expressions.write(join.match().probeKeys(), execution, out);
        if (partner != null) {
            RowProgramCodec.writeColumns(
                    partner.columns(), expressions, out.i32(partner.storageId()));
            expressions.write(partner.conditions(), execution, out);
            expressions.write(join.match().residual(), execution, out);
            expressions.write(join.conditions(), execution, out);
            return;
        }
        SortedMap<Integer, SqlType> typeByPosition = new TreeMap<>();
        for (int i = 0; i < join.slots().size(); i++) {
            int slot = join.slots().get(i);
            SlotValue use = read.stream().filter(it -> it.slot() == slot).findFirst().orElse(null);
            if (use == null) continue;
            typeByPosition.put(i, use.type());
            expressions.declare(slot);
        }
        out.varint(typeByPosition.size());
        List<Expression> keys = join.match().buildKeys();
        for (int i = 0; i < keys.size(); i++)
            typeByPosition.put(join.slots().size() + i, keys.get(i).type());
        for (SqlType type : typeByPosition.values()) TypeCodec.INSTANCE.write(type, out);
        expressions.write(join.match().residual(), execution, out);
        expressions.write(join.conditions(), execution, out);
        out.varint(join.rows().size());
        for (@Nullable Object[] row : join.rows()) writeRow(row, typeByPosition, out);
    }

    private static void writeRow(
            @Nullable Object[] row, SortedMap<Integer, SqlType> typeByPosition, WireWriter out) {
        for (Map.Entry<Integer, SqlType> column : typeByPosition.entrySet()) {
            Object value = row[column.getKey()];
            if (value instanceof LargeValue || out.size() > RowsToRead.Part.MAX_PROGRAM_BYTES)
                throw new SqlException(
                        SqlState.PROGRAM_LIMIT_EXCEEDED, "too many bytes to send to a shard");
            ValueEncoding.write(out, column.getValue(), value);
        }
    }

    static List<ProgramJoin> readAll(WireReader in, ExpressionReader expressions) {
        int count = in.count();
        if (count > ProgramJoin.MAX_JOINS)
            throw new MalformedDataException("a program has too many joins");
        List<ProgramJoin> joins = new ArrayList<>();
        int freeRows = ProgramJoin.MAX_ROWS;
        while (joins.size() < count) {
            joins.add(read(in, expressions, freeRows));
            freeRows -= joins.getLast().rows().size();
        }
        return joins;
    }

    private static ProgramJoin read(WireReader in, ExpressionReader expressions, int maxRows) {
        List<Compute.Output> computed = RowProgramCodec.readComputed(in, expressions);
        int kind = in.u8();
        JoinType type = TYPES.get(kind & ~HAS_PARTNER);
        List<Expression> probeKeys = expressions.readAll();
        if ((kind & HAS_PARTNER) != 0)
            return readWithPartner(computed, type, probeKeys, in, expressions);
        var slots = new BitSet();
        List<SqlType> columns = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            columns.add(TypeCodec.INSTANCE.read(in));
            slots.set(expressions.declare(columns.getLast()).slot());
        }
        slots.set(expressions.newSlot());
        // The rows have the values of these keys, so only their types matter.
        List<Expression> keys = new ArrayList<>();
        while (keys.size() < probeKeys.size())
            keys.add(new Constant(null, TypeCodec.INSTANCE.read(in)));
        var match = new HashMatch(keys, probeKeys, expressions.readAll());
        List<Expression> conditions = expressions.readAll();
        int count = in.varintAsInt();
        if (count > maxRows) throw new MalformedDataException("a program has too many rows");
        List<@Nullable Object[]> rows = new ArrayList<>(count);
        while (rows.size() < count) rows.add(readRow(in, columns, rows.size(), keys));
        return new ProgramJoin(computed, type, match, SlotList.of(slots), rows, conditions, null);
    }

    private static ProgramJoin readWithPartner(
            List<Compute.Output> computed,
            JoinType type,
            List<Expression> keys,
            WireReader in,
            ExpressionReader expressions) {
        var partner =
                new JoinPartner(
                        in.i32(),
                        RowProgramCodec.readColumns(in, expressions),
                        expressions.readAll());
        var slots = new BitSet();
        partner.columns().forEach(column -> slots.set(column.slot()));
        slots.set(expressions.newSlot());
        var match = new HashMatch(List.of(), keys, expressions.readAll());
        return new ProgramJoin(
                computed,
                type,
                match,
                SlotList.of(slots),
                List.of(),
                expressions.readAll(),
                partner);
    }

    private static @Nullable Object[] readRow(
            WireReader in, List<SqlType> columns, int number, List<Expression> keys) {
        @Nullable Object[] row = new @Nullable Object[columns.size() + 1 + keys.size()];
        int at = 0;
        for (SqlType column : columns) row[at++] = ValueEncoding.read(in, column);
        row[at++] = number;
        for (Expression key : keys) row[at++] = ValueEncoding.read(in, key.type());
        return row;
    }
}
