package io.capstan.sql.function.network;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.network.Inet;
import io.capstan.sql.type.network.InetText;
import io.capstan.sql.type.network.MacAddress;
import java.math.BigInteger;
import java.util.function.BinaryOperator;

/// The operators and functions of `inet`, `cidr`, `macaddr` and `macaddr8`.
public final class NetworkFunctions {
    private static final long UNIVERSAL_BIT = 0x02L << 56;

    private NetworkFunctions() {}

    public static void register(FunctionRegistry registry) {
        registerOperators(registry);
        registry.scalar("host(inet) text", a -> InetText.host(inet(a, 0)));
        registry.scalar("abbrev(inet) text", a -> InetText.brief(inet(a, 0)));
        registry.scalar("abbrev(cidr) text", a -> InetText.abbreviated(inet(a, 0)));
        registry.scalar("family(inet) int4", a -> inet(a, 0).isV4() ? 4L : 6L);
        registry.scalar("masklen(inet) int4", a -> (long) inet(a, 0).maskLength());
        registry.scalar("network(inet) cidr", a -> inet(a, 0).network());
        registry.scalar(
                "broadcast(inet) inet",
                a -> inet(a, 0).with(inet(a, 0).address().or(inet(a, 0).hostMask())));
        registry.scalar("netmask(inet) inet", a -> host(inet(a, 0), inet(a, 0).netMask()));
        registry.scalar("hostmask(inet) inet", a -> host(inet(a, 0), inet(a, 0).hostMask()));
        registry.scalar("set_masklen(inet, int4) inet", NetworkFunctions::setMaskLength);
        registry.scalar("set_masklen(cidr, int4) cidr", a -> setMaskLength(a).network());
        registry.scalar(
                "inet_same_family(inet, inet) bool", a -> inet(a, 0).width() == inet(a, 1).width());
        registry.scalar("inet_merge(inet, inet) cidr", NetworkFunctions::merge);
        FunctionRegistry macs = registry.forTypes("macaddr", "macaddr8");
        macs.scalar("~(T) T", a -> mac(a, 0).with(~mac(a, 0).bits()));
        macs.scalar("&(T, T) T", a -> mac(a, 0).with(mac(a, 0).bits() & mac(a, 1).bits()));
        macs.scalar("|(T, T) T", a -> mac(a, 0).with(mac(a, 0).bits() | mac(a, 1).bits()));
        macs.scalar(
                "trunc(T) T",
                a ->
                        mac(a, 0)
                                .with(
                                        mac(a, 0).bits()
                                                & (-1L << ((mac(a, 0).length() - 3) * Byte.SIZE))));
        registry.scalar(
                "macaddr8_set7bit(macaddr8) macaddr8",
                a -> mac(a, 0).with(mac(a, 0).bits() | UNIVERSAL_BIT));
    }

    private static void registerOperators(FunctionRegistry registry) {
        registry.scalar("<<(inet, inet) bool", a -> containsStrictly(inet(a, 1), inet(a, 0)));
        registry.scalar(">>(inet, inet) bool", a -> containsStrictly(inet(a, 0), inet(a, 1)));
        registry.scalar("<<=(inet, inet) bool", a -> inet(a, 1).contains(inet(a, 0)));
        registry.scalar(">>=(inet, inet) bool", a -> inet(a, 0).contains(inet(a, 1)));
        registry.scalar(
                "&&(inet, inet) bool",
                a -> inet(a, 0).contains(inet(a, 1)) || inet(a, 1).contains(inet(a, 0)));
        registry.scalar("~(inet) inet", a -> inet(a, 0).with(inet(a, 0).address().not()));
        registry.scalar("&(inet, inet) inet", a -> combine(a, "AND", BigInteger::and));
        registry.scalar("|(inet, inet) inet", a -> combine(a, "OR", BigInteger::or));
        registry.commutative(
                "+(inet, int8) inet", a -> plus(inet(a, 0), BigInteger.valueOf(a.int8(1))));
        registry.scalar(
                "-(inet, int8) inet",
                // The lowest bigint stays negative, as in PostgreSQL.
                a -> plus(inet(a, 0), BigInteger.valueOf(-a.int8(1))));
        registry.scalar("-(inet, inet) int8", NetworkFunctions::difference);
    }

    private static boolean containsStrictly(Inet outer, Inet inner) {
        return outer.maskLength() < inner.maskLength() && outer.contains(inner);
    }

    private static Inet host(Inet family, BigInteger address) {
        return new Inet(family.width(), address, family.width());
    }

    private static Inet setMaskLength(Arguments a) {
        int length = a.int4(1) == -1 ? inet(a, 0).width() : a.int4(1);
        if (length < 0 || length > inet(a, 0).width())
            throw SqlErrors.of(SqlState.INVALID_PARAMETER_VALUE, "invalid mask length: %s", length);
        return inet(a, 0).withMaskLength(length);
    }

    private static Inet merge(Arguments a) {
        requireSameFamily(a, "cannot merge addresses from different families");
        int shorter = Math.min(inet(a, 0).maskLength(), inet(a, 1).maskLength());
        return inet(a, 0)
                .withMaskLength(Math.min(shorter, inet(a, 0).commonBits(inet(a, 1))))
                .network();
    }

    private static Inet combine(Arguments a, String name, BinaryOperator<BigInteger> operation) {
        requireSameFamily(a, "cannot " + name + " inet values of different sizes");
        return inet(a, 0)
                .with(operation.apply(inet(a, 0).address(), inet(a, 1).address()))
                .withMaskLength(Math.max(inet(a, 0).maskLength(), inet(a, 1).maskLength()));
    }

    private static Inet plus(Inet value, BigInteger count) {
        BigInteger sum = value.address().add(count);
        if (sum.signum() < 0 || sum.bitLength() > value.width()) throw outOfRange();
        return value.with(sum);
    }

    private static long difference(Arguments a) {
        requireSameFamily(a, "cannot subtract inet values of different sizes");
        BigInteger difference = inet(a, 0).address().subtract(inet(a, 1).address());
        if (difference.bitLength() >= Long.SIZE) throw outOfRange();
        return difference.longValue();
    }

    private static void requireSameFamily(Arguments a, String message) {
        if (inet(a, 0).width() != inet(a, 1).width())
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }

    private static SqlException outOfRange() {
        return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "result is out of range");
    }

    private static Inet inet(Arguments a, int index) {
        return (Inet) a.value(index);
    }

    private static MacAddress mac(Arguments a, int index) {
        return (MacAddress) a.value(index);
    }
}
