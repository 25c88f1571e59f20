package io.capstan.cli.txn;

import io.capstan.core.Bytes;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Optional;

/// What `require` tests. Equality compares bytes; the orders compare numbers.
enum Comparison {
    EXISTS("exists"),
    ABSENT("absent"),
    EQUAL("="),
    DIFFERENT("!="),
    LESS("<"),
    AT_MOST("<="),
    GREATER(">"),
    AT_LEAST(">=");

    final String symbol;

    Comparison(String symbol) {
        this.symbol = symbol;
    }

    static Optional<Comparison> of(String symbol) {
        return Arrays.stream(values()).filter(each -> each.symbol.equals(symbol)).findFirst();
    }

    boolean hasOperand() {
        return this != EXISTS && this != ABSENT;
    }

    boolean isNumeric() {
        return hasOperand() && this != EQUAL && this != DIFFERENT;
    }

    boolean holds(Optional<Bytes> value, Bytes operand) {
        return switch (this) {
            case EXISTS -> value.isPresent();
            case ABSENT -> value.isEmpty();
            case EQUAL -> value.equals(Optional.of(operand));
            case DIFFERENT -> !value.equals(Optional.of(operand));
            case LESS -> order(value, operand) < 0;
            case AT_MOST -> order(value, operand) <= 0;
            case GREATER -> order(value, operand) > 0;
            case AT_LEAST -> order(value, operand) >= 0;
        };
    }

    private static int order(Optional<Bytes> value, Bytes operand) {
        return DecimalText.parse(value).compareTo(new BigDecimal(operand.utf8()));
    }
}
