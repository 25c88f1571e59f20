package io.capstan.sql.expression;

import io.capstan.core.Invariant;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SpilledElements;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeCodec;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Encodes expressions for a shard, where [ExpressionReader] decodes them. Only immutable functions
/// of a row's values can go there. Whatever does not depend on the row, such as a parameter,
/// `now()` or a column of an outer query, is evaluated here and goes as a constant.
///
/// The values of a row are *variables*, numbered in the order in which they are declared.
public final class ExpressionWriter {
    /// The first byte of each node. A change of these, or of what a function returns, needs a new
    /// version of the program.
    static final int CONSTANT = 0;

    static final int VARIABLE = 1;
    static final int CALL = 2;
    static final int CAST = 3;
    static final int AND = 4;
    static final int OR = 5;
    static final int NOT = 6;
    static final int IS = 7;
    static final int IS_DISTINCT = 8;
    static final int CASE = 9;
    static final int COALESCE = 10;
    static final int NULL_IF = 11;
    static final int EXTREME = 12;
    static final int ANY_OR_ALL = 13;
    static final int LET = 14;

    /// A deeper expression stays in its session.
    static final int MAX_DEPTH = 40;

    /// No deterministic collation changes what these return.
    private static final List<String> WITHOUT_ORDER =
            List.of(
                    "=", "<>", "~~", "!~~", "~~*", "!~~*", "~", "~*", "||", "->", "->>", "length",
                    "count");

    private final List<Integer> variables = new ArrayList<>();
    private final BitSet variableSlots = new BitSet();

    public void declare(int slot) {
        variables.add(slot);
        variableSlots.set(slot);
    }

    public boolean canWrite(Expression expression) {
        return canWrite(expression, variableSlots, 1);
    }

    public boolean canWriteAll(List<Expression> expressions) {
        return expressions.stream().allMatch(this::canWrite);
    }

    private static boolean canWrite(Expression node, BitSet variables, int depth) {
        if (depth > MAX_DEPTH || !canSend(node.type())) return false;
        if (isConstant(node, variables)) return true;
        if (node.volatility() != Volatility.IMMUTABLE || !isKnown(node)) return false;
        BitSet inside = (BitSet) variables.clone();
        if (node instanceof Let let) inside.set(let.slot());
        return node.operands().stream().allMatch(operand -> canWrite(operand, inside, depth + 1));
    }

    /// A shard knows no collation, and so can only test such text for equality.
    private static boolean canSend(SqlType type) {
        Collation collation = type.collation();
        return TypeCodec.supports(
                collation != null && collation.hasPlainEquality()
                        ? type.withCollation(null)
                        : type);
    }

    private static boolean isConstant(Expression node, BitSet variables) {
        return !Expressions.slots(node).intersects(variables) && !Expressions.isVolatile(node);
    }

    private static boolean isKnown(Expression node) {
        return switch (node) {
            case Call call -> isBuiltIn(call.function());
            case ArrayComparison comparison -> isBuiltIn(comparison.operator());
            case LogicalExpression.IsDistinct(Call equality) -> isBuiltIn(equality.function());
            case Conditional.NullIf(Call equality) -> isBuiltIn(equality.function());
            case Conversion conversion -> !conversion.cast().checksDomain();
            case Conditional.Extreme _ -> TypeCodec.supports(node.type());
            case SlotValue _, LogicalExpression _, Conditional _, Let _ -> true;
            default -> false;
        };
    }

    /// Whether a shard finds the same function by its name and its argument types.
    public static boolean isBuiltIn(ResolvedCall call) {
        return call.volatility() == Volatility.IMMUTABLE
                && canSend(call.resultType())
                && call.argumentTypes().stream()
                        .allMatch(
                                WITHOUT_ORDER.contains(call.name())
                                        ? ExpressionWriter::canSend
                                        : TypeCodec::supports)
                && ExpressionReader.find(call.name(), call.argumentTypes())
                        .filter(found ->
                                isSame(found.definition(), call.definition())
                                        && found.resultType().is(call.resultType()))
                        .isPresent();
    }

    /// In a session, the definition of an extension's function has the oids of its database.
    private static boolean isSame(FunctionDefinition atShard, FunctionDefinition inSession) {
        return inSession.extension() == null
                ? atShard.equals(inSession)
                : atShard.body().equals(inSession.body());
    }

    public static void write(ResolvedCall call, WireWriter out) {
        ListCodec.write(call.argumentTypes(), TypeCodec.INSTANCE, out.text(call.name()));
    }

    public void write(List<Expression> expressions, Execution execution, WireWriter out) {
        out.varint(expressions.size());
        for (Expression expression : expressions) write(expression, execution, out);
    }

    /// For an expression that it [can write][#canWrite]. Throws if a constant part of it fails.
    public void write(Expression node, Execution execution, WireWriter out) {
        if (isConstant(node, variableSlots)) {
            TypeCodec.INSTANCE.write(node.type(), out.u8(CONSTANT));
            Object value = node.evaluate(execution);
            if (value instanceof ArrayValue(_, SpilledElements _))
                throw new SqlException(
                        SqlState.PROGRAM_LIMIT_EXCEEDED, "too many values to send to a shard");
            ValueEncoding.write(out, node.type(), value);
        } else if (node instanceof SlotValue value) {
            out.u8(VARIABLE).varint(variables.lastIndexOf(value.slot()));
        } else if (node instanceof Let let) {
            write(let.value(), execution, out.u8(LET));
            declare(let.slot());
            write(let.body(), execution, out);
        } else {
            writeHead(node, out);
            write(node.operands(), execution, out);
        }
    }

    private static void writeHead(Expression node, WireWriter out) {
        switch (node) {
            case Call call -> write(call.function(), out.u8(CALL));
            case Conversion cast -> {
                TypeCodec.INSTANCE.write(cast.operand().type(), out.u8(CAST));
                TypeCodec.INSTANCE.write(cast.type(), out.bool(cast.cast().isExplicit()));
            }
            case LogicalExpression.And _ -> out.u8(AND);
            case LogicalExpression.Or _ -> out.u8(OR);
            case LogicalExpression.Not _ -> out.u8(NOT);
            case LogicalExpression.Is test ->
                    ValueEncoding.write(
                            out.u8(IS).bool(test.negated()), SqlType.BOOL, test.expected());
            case LogicalExpression.IsDistinct(Call equality) ->
                    write(equality.function(), out.u8(IS_DISTINCT));
            case Conditional.Case _ -> TypeCodec.INSTANCE.write(node.type(), out.u8(CASE));
            case Conditional.Coalesce _ -> TypeCodec.INSTANCE.write(node.type(), out.u8(COALESCE));
            case Conditional.NullIf(Call equality) -> write(equality.function(), out.u8(NULL_IF));
            case Conditional.Extreme extreme ->
                    TypeCodec.INSTANCE.write(node.type(), out.u8(EXTREME).bool(extreme.greatest()));
            case ArrayComparison comparison ->
                    write(
                            comparison.operator(),
                            out.u8(ANY_OR_ALL)
                                    .bool(comparison.all())
                                    .bool(comparison.hashSlot().isPresent()));
            default -> throw Invariant.violation("%s cannot go to a shard", node.sql());
        }
    }
}
