package io.capstan.cli.txn;

import io.capstan.core.Bytes;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/// Numbers in steps and rows: exact decimals, written as text.
final class DecimalText {
    /// The limit on digits keeps a huge value from taking minutes to parse.
    private static final Pattern NUMBER = Pattern.compile("[+-]?\\d{1,1000}(\\.\\d{1,1000})?");

    private DecimalText() {}

    static boolean isNumber(Bytes text) {
        return NUMBER.matcher(text.utf8()).matches();
    }

    /// A missing row counts as zero.
    static BigDecimal parse(Optional<Bytes> value) {
        if (value.isEmpty()) return BigDecimal.ZERO;
        if (!isNumber(value.get()))
            throw new StepFailure(
                    "the row's value "
                            + QuotedWords.excerpt(value.get())
                            + " is not a number such as 12 or -0.50; put one first");
        return new BigDecimal(value.get().utf8());
    }
}
