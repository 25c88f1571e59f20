package io.capstan.sql.function.text;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.BitString;

/// The operators and functions of bit strings, and those on single bits of a `bytea`.
public final class BitFunctions {
    private BitFunctions() {}

    public static void register(FunctionRegistry registry) {
        registry.scalar(
                "&(bit, bit) bit", a -> bits(a, 0).combine(BitString.Operation.AND, bits(a, 1)));
        registry.scalar(
                "|(bit, bit) bit", a -> bits(a, 0).combine(BitString.Operation.OR, bits(a, 1)));
        registry.scalar(
                "#(bit, bit) bit", a -> bits(a, 0).combine(BitString.Operation.XOR, bits(a, 1)));
        registry.scalar(
                "~(bit) bit", a -> BitString.of(bits(a, 0).length(), i -> !bits(a, 0).isSet(i)));
        registry.scalar("<<(bit, int4) bit", a -> bits(a, 0).shiftLeft(a.int8(1)));
        registry.scalar(">>(bit, int4) bit", a -> bits(a, 0).shiftLeft(-a.int8(1)));
        registry.scalar("||(varbit, varbit) varbit", a -> bits(a, 0).concat(bits(a, 1)));
        registry.scalar("length(bit) int4", a -> (long) bits(a, 0).length());
        registry.scalar("bit_length(bit) int4", a -> (long) bits(a, 0).length());
        registry.scalar("octet_length(bit) int4", a -> (long) bits(a, 0).bytes().length());
        registry.scalar("bit_count(bit) int8", a -> countOnes(bits(a, 0).bytes()));
        registry.scalar("bit_count(bytea) int8", a -> countOnes(a.bytes(0)));
        registry.scalar("substring(bit, int4, int4?) bit", BitFunctions::substring);
        registry.scalar("overlay(bit, bit, int4, int4?) bit", BitFunctions::overlay);
        registry.scalar("position(bit, bit) int4", BitFunctions::position);
        registry.scalar(
                "get_bit(bit, int4) int4",
                a -> bits(a, 0).isSet(index(a, bits(a, 0).length(), "bit index")) ? 1L : 0L);
        registry.scalar("set_bit(bit, int4, int4) bit", BitFunctions::setBit);
        registry.scalar(
                "get_bit(bytea, int8) int4",
                a -> {
                    int index = index(a, a.bytes(0).length() * Byte.SIZE, "index");
                    return (a.bytes(0).at(index >> 3) >> (index & 7)) & 1L;
                });
        registry.scalar("set_bit(bytea, int8, int4) bytea", BitFunctions::setBitOfBytes);
    }

    private static long countOnes(Bytes bytes) {
        long count = 0;
        for (int i = 0; i < bytes.length(); i++) count += Integer.bitCount(bytes.at(i) & 0xff);
        return count;
    }

    private static BitString substring(Arguments a) {
        if (a.has(2) && a.int8(2) < 0) throw negativeLength();
        long from = a.int8(1) - 1;
        return bits(a, 0).slice(from, a.has(2) ? from + a.int8(2) : Long.MAX_VALUE);
    }

    private static BitString overlay(Arguments a) {
        if (a.int8(2) <= 0) throw negativeLength();
        long rest = a.int8(2) + a.int4Or(3, bits(a, 1).length());
        if (rest != (int) rest)
            throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "integer out of range");
        return bits(a, 0)
                .slice(0, a.int8(2) - 1)
                .concat(bits(a, 1))
                .concat(bits(a, 0).slice(rest - 1, Long.MAX_VALUE));
    }

    private static long position(Arguments a) {
        BitString whole = bits(a, 0);
        BitString part = bits(a, 1);
        for (int at = 0; at < whole.length() && at + part.length() <= whole.length(); at++) {
            int equal = 0;
            while (equal < part.length() && whole.isSet(at + equal) == part.isSet(equal)) equal++;
            if (equal == part.length()) return at + 1L;
            a.context().checkInterrupt();
        }
        return 0;
    }

    private static BitString setBit(Arguments a) {
        BitString bits = bits(a, 0);
        int index = index(a, bits.length(), "bit index");
        boolean value = newBit(a);
        return BitString.of(bits.length(), i -> i == index ? value : bits.isSet(i));
    }

    private static Bytes setBitOfBytes(Arguments a) {
        byte[] bytes = a.bytes(0).toArray();
        int index = index(a, bytes.length * Byte.SIZE, "index");
        int mask = 1 << (index & 7);
        bytes[index >> 3] =
                (byte) (newBit(a) ? bytes[index >> 3] | mask : bytes[index >> 3] & ~mask);
        return Bytes.wrap(bytes);
    }

    private static boolean newBit(Arguments a) {
        if (a.int8(2) != 0 && a.int8(2) != 1)
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "new bit must be 0 or 1");
        return a.int8(2) == 1;
    }

    private static int index(Arguments a, int length, String what) {
        if (a.int8(1) >= 0 && a.int8(1) < length) return a.int4(1);
        throw SqlErrors.of(
                SqlState.ARRAY_SUBSCRIPT_ERROR,
                what.equals("index")
                        ? "%s %s out of valid range, 0..%s"
                        : "%s %s out of valid range (0..%s)",
                what,
                a.int8(1),
                length - 1);
    }

    private static SqlException negativeLength() {
        return new SqlException(SqlState.SUBSTRING_ERROR, "negative substring length not allowed");
    }

    private static BitString bits(Arguments a, int index) {
        return (BitString) a.value(index);
    }
}
