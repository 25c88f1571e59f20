package io.capstan.sql.execution;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.ExpressionReader;
import io.capstan.sql.expression.ExpressionWriter;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeCodec;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The bytes of a [RowProgram]: its language and version, its columns, conditions, joins and
/// computed values, and its reduction. A shard declines a version that it does not know.
final class RowProgramCodec {
    private static final int WITHOUT_JOINS = 1;

    /// Only for a cluster with `Feature.SHARD_JOINS`.
    private static final int WITH_JOINS = 2;

    /// Like the first. Only for a cluster with `Feature.INDEX_COUNTS`. The next version is that of
    /// `ListProgram`.
    private static final int ON_ENTRIES = 3;

    private static final int NONE = 0;
    private static final int FIRST_OF_KEYS = 1;
    private static final int TOP = 2;
    private static final int GROUPS = 3;

    private RowProgramCodec() {}

    /// Throws if a constant part of an expression fails, or the rows of a join are too long.
    static Bytes encode(RowProgram program, Execution execution) {
        int version = program.joins().isEmpty() ? WITHOUT_JOINS : WITH_JOINS;
        if (program.readsEntries()) version = ON_ENTRIES;
        var out = new WireWriter().u8(RowProgramRunner.SQL).u8(version);
        var expressions = new ExpressionWriter();
        writeColumns(program.columns(), expressions, out);
        expressions.write(program.conditions(), execution, out);
        if (version == WITH_JOINS) {
            List<SlotValue> read = program.laterReferences();
            out.varint(program.joins().size());
            for (ProgramJoin join : program.joins())
                ProgramJoinCodec.write(join, read, expressions, execution, out);
        }
        writeComputed(program.computed(), expressions, execution, out);
        write(program.reduction(), expressions, execution, out);
        return out.take();
    }

    static void writeColumns(
            List<RowProgram.StoredColumn> columns, ExpressionWriter expressions, WireWriter out) {
        out.varint(columns.size());
        for (RowProgram.StoredColumn column : columns) {
            TypeCodec.INSTANCE.write(column.type(), out.varint(column.number()));
            ValueEncoding.write(out, column.type(), column.missingValue());
            out.bool(column.isSent());
            expressions.declare(column.slot());
        }
    }

    static void writeComputed(
            List<Compute.Output> computed,
            ExpressionWriter expressions,
            Execution execution,
            WireWriter out) {
        out.varint(computed.size());
        for (Compute.Output output : computed) {
            expressions.write(output.value(), execution, out);
            expressions.declare(output.slot());
        }
    }

    private static void write(
            Reduction reduction,
            ExpressionWriter expressions,
            Execution execution,
            WireWriter out) {
        switch (reduction) {
            case Reduction.None _ -> out.u8(NONE);
            case Reduction.FirstOfKeys(var keys) ->
                    expressions.write(keys, execution, out.u8(FIRST_OF_KEYS));
            case Reduction.Top(var order, int rows) -> {
                out.u8(TOP).varint(order.size());
                for (Ordering key : order) {
                    expressions.write(key.value(), execution, out);
                    out.bool(key.descending()).bool(key.nullsFirst());
                }
                out.varint(rows);
            }
            case Reduction.Groups(var keys, var calls) -> {
                expressions.write(keys, execution, out.u8(GROUPS));
                out.varint(calls.size());
                for (AggregateCall call : calls) {
                    ExpressionWriter.write(call.function(), out);
                    expressions.write(call.arguments(), execution, out);
                    expressions.write(call.filter(), execution, out);
                }
            }
        }
    }

    /// The columns get the first slots, in their order. Throws unless the bytes are such a program.
    static RowProgram decode(WireReader in, ExpressionReader expressions) {
        int language = in.u8();
        int version = in.u8();
        if (language != RowProgramRunner.SQL || version < WITHOUT_JOINS || version > ON_ENTRIES)
            throw new MalformedDataException("the program is of another language or version");
        List<RowProgram.StoredColumn> columns = readColumns(in, expressions);
        if (version == ON_ENTRIES && !columns.isEmpty())
            throw new MalformedDataException("the entries of an index have no columns");
        List<Expression> conditions = expressions.readAll();
        List<ProgramJoin> joins =
                version == WITH_JOINS ? ProgramJoinCodec.readAll(in, expressions) : List.of();
        List<Compute.Output> computed = readComputed(in, expressions);
        Reduction reduction = readReduction(in, expressions);
        in.requireEnd();
        return new RowProgram(
                version == ON_ENTRIES, columns, conditions, joins, computed, reduction);
    }

    static List<Compute.Output> readComputed(WireReader in, ExpressionReader expressions) {
        return readList(
                in,
                () -> {
                    Expression value = expressions.read();
                    return new Compute.Output(value, expressions.declare(value.type()).slot());
                });
    }

    static List<RowProgram.StoredColumn> readColumns(WireReader in, ExpressionReader expressions) {
        return readList(in, () -> readColumn(in, expressions));
    }

    private static RowProgram.StoredColumn readColumn(WireReader in, ExpressionReader expressions) {
        int number = in.varintAsInt();
        SqlType type = TypeCodec.INSTANCE.read(in);
        return new RowProgram.StoredColumn(
                number,
                type,
                ValueEncoding.read(in, type),
                in.bool(),
                expressions.declare(type).slot());
    }

    private static Reduction readReduction(WireReader in, ExpressionReader expressions) {
        int kind = in.u8();
        return switch (kind) {
            case NONE -> new Reduction.None();
            case FIRST_OF_KEYS -> new Reduction.FirstOfKeys(expressions.readAll());
            case TOP ->
                    new Reduction.Top(
                            readList(
                                    in,
                                    () -> new Ordering(expressions.read(), in.bool(), in.bool())),
                            in.varintAsInt());
            case GROUPS ->
                    new Reduction.Groups(
                            expressions.readAll(), readList(in, () -> readCall(expressions)));
            default -> throw new MalformedDataException("unknown kind of reduction: " + kind);
        };
    }

    private static AggregateCall readCall(ExpressionReader expressions) {
        ResolvedCall function = expressions.readFunction(FunctionKind.AGGREGATE);
        if (!function.isMergeable())
            throw new MalformedDataException(function.name() + " has no partial state");
        return new AggregateCall(
                function,
                expressions.readAll(),
                false,
                List.of(),
                expressions.read(),
                expressions.newSlot());
    }

    private static <T> List<T> readList(WireReader in, Supplier<T> element) {
        List<T> list = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) list.add(element.get());
        return list;
    }
}
