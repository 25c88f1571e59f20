package io.capstan.sql.expression;

import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.sql.builtin.BuiltIns;
import io.capstan.sql.builtin.VectorMembers;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.type.Cast;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeCodec;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// Decodes what an [ExpressionWriter] wrote, and hands out the slots of the shard's execution.
///
/// The bytes may come from any client. So it accepts only immutable functions that are built in or
/// of the extension `vector`, and limits the depth. It does not check the types of operands: a
/// wrong one fails its cast when it is used.
public final class ExpressionReader {
    private final WireReader in;
    private final List<SlotValue> variables = new ArrayList<>();
    private int slots;
    private int depth;

    public ExpressionReader(WireReader in) {
        this.in = in;
    }

    public int newSlot() {
        return slots++;
    }

    public int slotCount() {
        return slots;
    }

    public SlotValue declare(SqlType type) {
        variables.add(Let.variable(newSlot(), type));
        return variables.getLast();
    }

    public ResolvedCall readFunction(FunctionKind kind) {
        String name = in.text();
        return find(name, ListCodec.read(in, TypeCodec.INSTANCE))
                .filter(call -> call.kind() == kind && call.volatility() == Volatility.IMMUTABLE)
                .orElseThrow(
                        () -> new MalformedDataException("there is no immutable function " + name));
    }

    /// The function that a name and argument types mean at a shard.
    static Optional<ResolvedCall> find(String name, List<SqlType> arguments) {
        return BuiltIns.CATALOG.find(name, arguments).or(() -> VectorMembers.find(name, arguments));
    }

    public List<Expression> readAll() {
        List<Expression> all = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) all.add(read());
        return all;
    }

    public Expression read() {
        if (++depth > ExpressionWriter.MAX_DEPTH)
            throw new MalformedDataException("an expression is too deep");
        Expression node = readNode(in.u8());
        depth--;
        return node;
    }

    private Expression readNode(int kind) {
        return switch (kind) {
            case ExpressionWriter.CONSTANT -> constant(readType());
            case ExpressionWriter.VARIABLE -> variables.get(in.varintAsInt());
            case ExpressionWriter.CALL -> readCall();
            case ExpressionWriter.CAST -> cast(readType(), in.bool(), readType());
            case ExpressionWriter.AND -> new LogicalExpression.And(readAll());
            case ExpressionWriter.OR -> new LogicalExpression.Or(readAll());
            case ExpressionWriter.NOT -> new LogicalExpression.Not(readAll().getFirst());
            case ExpressionWriter.IS ->
                    is(in.bool(), (Boolean) ValueEncoding.read(in, SqlType.BOOL));
            case ExpressionWriter.IS_DISTINCT -> new LogicalExpression.IsDistinct(readCall());
            case ExpressionWriter.CASE -> choice(readType(), readAll());
            case ExpressionWriter.COALESCE -> coalesce(readType());
            case ExpressionWriter.NULL_IF -> new Conditional.NullIf(readCall());
            case ExpressionWriter.EXTREME -> extreme(in.bool(), readType());
            case ExpressionWriter.ANY_OR_ALL -> anyOrAll(in.bool(), in.bool(), readCall());
            case ExpressionWriter.LET -> let(read());
            default -> throw new MalformedDataException("unknown kind of expression: " + kind);
        };
    }

    private SqlType readType() {
        return TypeCodec.INSTANCE.read(in);
    }

    private Expression constant(SqlType type) {
        return new Constant(ValueEncoding.read(in, type), type);
    }

    private Call readCall() {
        return new Call(readFunction(FunctionKind.SCALAR), readAll(), Call.Notation.FUNCTION);
    }

    private Expression cast(SqlType from, boolean isExplicit, SqlType to) {
        CastContext context = isExplicit ? CastContext.EXPLICIT : CastContext.ASSIGNMENT;
        Cast cast =
                Casts.find(from, to, context)
                        .filter(Cast::isImmutable)
                        .orElseThrow(() ->
                                new MalformedDataException("there is no immutable cast to " + to));
        return new Conversion(readAll().getFirst(), cast, to, context);
    }

    private Expression is(boolean negated, @Nullable Boolean expected) {
        return new LogicalExpression.Is(readAll().getFirst(), expected, negated);
    }

    /// `operands`: each condition with its result, and then the last result.
    private static Expression choice(SqlType type, List<Expression> operands) {
        List<Expression> conditions = new ArrayList<>();
        List<Expression> results = new ArrayList<>();
        for (int i = 0; i + 1 < operands.size(); i += 2) {
            conditions.add(operands.get(i));
            results.add(operands.get(i + 1));
        }
        return new Conditional.Case(conditions, results, operands.getLast(), type);
    }

    private Expression coalesce(SqlType type) {
        return new Conditional.Coalesce(readAll(), type);
    }

    private Expression extreme(boolean greatest, SqlType type) {
        return new Conditional.Extreme(greatest, readAll(), type);
    }

    private Expression anyOrAll(boolean all, boolean isHashed, Call comparison) {
        List<Expression> operands = comparison.operands();
        return new ArrayComparison(
                comparison.function(),
                operands.getFirst(),
                all,
                operands.getLast(),
                isHashed ? OptionalInt.of(newSlot()) : OptionalInt.empty());
    }

    private Expression let(Expression value) {
        return new Let(declare(value.type()).slot(), value, read());
    }
}
