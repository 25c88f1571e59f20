package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import java.math.BigDecimal;
import java.math.BigInteger;

/// The values of increments and totals. An integer has eight bytes, and wraps around. A decimal,
/// which only SQL has, is its scale in eight bytes, followed by its unscaled value.
@Internal
public final class Amounts {
    private Amounts() {}

    public static Bytes of(BigDecimal amount) {
        return Bytes.ofLong(amount.scale())
                .concat(Bytes.wrap(amount.unscaledValue().toByteArray()));
    }

    public static BigDecimal read(Bytes amount) {
        return isDecimal(amount)
                ? new BigDecimal(
                        new BigInteger(amount.slice(Long.BYTES, amount.length()).toArray()),
                        (int) amount.longAt(0))
                : BigDecimal.valueOf(amount.longAt(0));
    }

    /// A total of another form, such as a tombstone's, counts as zero.
    static Bytes add(Bytes total, Bytes increment) {
        if (isDecimal(increment))
            return isDecimal(total) ? of(read(total).add(read(increment))) : increment;
        return total.length() == Long.BYTES
                ? Bytes.ofLong(total.longAt(0) + increment.longAt(0))
                : increment;
    }

    private static boolean isDecimal(Bytes amount) {
        return amount.length() > Long.BYTES;
    }
}
