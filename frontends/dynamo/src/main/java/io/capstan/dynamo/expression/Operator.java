package io.capstan.dynamo.expression;

import io.capstan.core.Bytes;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The comparisons and functions that make a condition from operands. The position of each is
/// stored.
///
/// A missing operand, or one of an unfit type, makes each of them false, except `<>` and
/// `attribute_not_exists`.
public enum Operator {
    EQ("="),
    NE("<>"),
    LT("<"),
    LE("<="),
    GT(">"),
    GE(">="),
    BETWEEN("BETWEEN"),
    IN("IN"),
    EXISTS("attribute_exists"),
    NOT_EXISTS("attribute_not_exists"),
    HAS_TYPE("attribute_type"),
    BEGINS_WITH("begins_with"),
    CONTAINS("contains");

    private final String symbol;

    Operator(String symbol) {
        this.symbol = symbol;
    }

    public String symbol() {
        return symbol;
    }

    public static Optional<Operator> withSymbol(String symbol) {
        return Arrays.stream(values()).filter(each -> each.symbol.equals(symbol)).findFirst();
    }

    /// Whether it compares two operands by their order.
    public boolean isInequality() {
        return this == LT || this == LE || this == GT || this == GE;
    }

    /// The operator that means the same with the operands exchanged.
    public Operator mirrored() {
        return this == LT ? GT : this == LE ? GE : this == GT ? LT : this == GE ? LE : this;
    }

    public boolean accepts(int operands) {
        return switch (this) {
            case EXISTS, NOT_EXISTS -> operands == 1;
            case BETWEEN -> operands == 3;
            case IN -> operands >= 2;
            case EQ, NE, LT, LE, GT, GE, HAS_TYPE, BEGINS_WITH, CONTAINS -> operands == 2;
        };
    }

    boolean holds(List<Operand> operands, Item item) {
        Value first = operands.getFirst().evaluate(item);
        if (first == null) return this == NE || this == NOT_EXISTS;
        Value second = operands.size() > 1 ? operands.get(1).evaluate(item) : null;
        return switch (this) {
            case EQ -> first.equals(second);
            case NE -> !first.equals(second);
            case LT -> ascend(first, second, false);
            case LE -> ascend(first, second, true);
            case GT -> ascend(second, first, false);
            case GE -> ascend(second, first, true);
            case BETWEEN ->
                    ascend(second, first, true)
                            && ascend(first, operands.get(2).evaluate(item), true);
            case IN ->
                    operands.stream().skip(1).anyMatch(each -> first.equals(each.evaluate(item)));
            case EXISTS -> true;
            case NOT_EXISTS -> false;
            case HAS_TYPE ->
                    second instanceof Value.Text type && type.text().equals(first.type().name());
            case BEGINS_WITH ->
                    areStrings(first, second)
                            && second instanceof Value.Scalar prefix
                            && ((Value.Scalar) first).ordered().startsWith(prefix.ordered());
            case CONTAINS -> second != null && contains(first, second);
        };
    }

    private static boolean ascend(@Nullable Value low, @Nullable Value high, boolean mayBeEqual) {
        return low instanceof Value.Scalar a
                && high instanceof Value.Scalar b
                && a.type() == b.type()
                && a.compareTo(b) < (mayBeEqual ? 1 : 0);
    }

    private static boolean areStrings(Value first, @Nullable Value second) {
        return second != null
                && first.type() == second.type()
                && (first instanceof Value.Text || first instanceof Value.Binary);
    }

    private static boolean contains(Value whole, Value part) {
        if (whole instanceof Value.SetOf set) return set.contains(part);
        if (whole instanceof Value.ListOf list) return list.elements().contains(part);
        return areStrings(whole, part)
                && occurs(((Value.Scalar) part).ordered(), ((Value.Scalar) whole).ordered());
    }

    /// Knuth, Morris and Pratt: the plain search could hold a shard up for minutes.
    private static boolean occurs(Bytes part, Bytes whole) {
        if (part.length() > whole.length()) return false;
        int[] border = new int[part.length()];
        for (int i = 1, matched = 0; i < part.length(); i++) {
            matched = extend(part, border, matched, part.at(i));
            border[i] = matched;
        }
        int matched = 0;
        for (int i = 0; i < whole.length() && matched < part.length(); i++)
            matched = extend(part, border, matched, whole.at(i));
        return matched == part.length();
    }

    private static int extend(Bytes part, int[] border, int matched, byte next) {
        while (matched > 0 && part.at(matched) != next) matched = border[matched - 1];
        return part.at(matched) == next ? matched + 1 : 0;
    }
}
