package io.capstan.sql.type.network;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A value of `macaddr` (6 bytes) or `macaddr8`, in the lowest bytes of a number.
public record MacAddress(int length, long bits) {
    private static final int MAX_TEXT_LENGTH = 64;

    /// What lengthens a 48-bit address after its third byte (EUI-64).
    private static final long FILLER = 0xfffe;

    private static final Pattern SEPARATE_OCTETS =
            Pattern.compile("\\p{XDigit}{1,7}([:-])\\p{XDigit}{1,7}(\\1\\p{XDigit}{1,7}){4}");
    private static final Pattern GROUPED =
            Pattern.compile(
                    "\\p{XDigit}{6}[:-]?\\p{XDigit}{6}|\\p{XDigit}{4}([.-])\\p{XDigit}{4}\\1\\p{XDigit}{4}");
    private static final Pattern PAIRS =
            Pattern.compile("(\\p{XDigit}{2}:?)++|(\\p{XDigit}{2}-?)++|(\\p{XDigit}{2}\\.?)++");

    public MacAddress {
        bits &= -1L >>> (Long.SIZE - length * Byte.SIZE);
    }

    /// Null if the text is no address.
    public static @Nullable MacAddress parse(String text, int length) {
        String bare = text.strip();
        if (bare.length() > MAX_TEXT_LENGTH) return null;
        String digits = bare.replaceAll("[:.-]", "");
        if (length == 8) {
            if (!PAIRS.matcher(bare).matches() || (digits.length() != 12 && digits.length() != 16))
                return null;
            return new MacAddress(digits.length() / 2, HexFormat.fromHexDigitsToLong(digits))
                    .lengthened();
        }
        if (GROUPED.matcher(bare).matches())
            return new MacAddress(6, HexFormat.fromHexDigitsToLong(digits));
        if (!SEPARATE_OCTETS.matcher(bare).matches()) return null;
        long bits = 0;
        for (String part : bare.split("[:-]", -1)) {
            int octet = Integer.parseInt(part, 16);
            if (octet > 255)
                throw SqlErrors.of(
                        SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                        "invalid octet value in \"macaddr\" value: \"%s\"",
                        text);
            bits = (bits << Byte.SIZE) | octet;
        }
        return new MacAddress(6, bits);
    }

    public MacAddress lengthened() {
        if (length == 8) return this;
        return new MacAddress(8, ((bits >> 24) << 40) | (FILLER << 24) | (bits & 0xffffff));
    }

    public MacAddress shortened() {
        if (((bits >> 24) & 0xffff) != FILLER)
            throw new SqlException(
                            SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                            "macaddr8 data out of range to convert to macaddr")
                    .withHint(
                            "Only addresses that have FF and FE as values in the 4th and 5th bytes from the"
                                    + " left, for example xx:xx:xx:ff:fe:xx:xx:xx, are eligible to be converted"
                                    + " from macaddr8 to macaddr.");
        return new MacAddress(6, ((bits >>> 40) << 24) | (bits & 0xffffff));
    }

    public MacAddress with(long newBits) {
        return new MacAddress(length, newBits);
    }

    public Bytes bytes() {
        return Bytes.ofLong(bits).slice(Long.BYTES - length, Long.BYTES);
    }

    @Override
    public String toString() {
        return HexFormat.ofDelimiter(":").formatHex(bytes().toArray());
    }
}
