package io.capstan.zookeeper.call;

import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The addresses of `width` bits that begin with the first `prefix` bits of this one.
record IpRange(BigInteger address, int width, int prefix) {
    private static final Pattern RANGE = Pattern.compile("([^/]+)(?:/(\\d{1,3}))?");
    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
    private static final Pattern IPV6 = Pattern.compile("\\p{XDigit}{1,4}(:\\p{XDigit}{1,4}){7}");
    private static final int IPV6_GROUPS = 8;

    /// Reads `10.0.0.1`, `10.0.0.0/8` or `fd00::/64`.
    static Optional<IpRange> parse(String text) {
        Matcher range = RANGE.matcher(text);
        if (!range.matches()) return Optional.empty();
        String groups = withZeros(range.group(1));
        boolean isV4 = IPV4.matcher(groups).matches();
        if (!isV4 && !IPV6.matcher(groups).matches()) return Optional.empty();
        int groupBits = isV4 ? Byte.SIZE : Short.SIZE;
        BigInteger address = BigInteger.ZERO;
        int width = 0;
        for (String group : groups.split(isV4 ? "\\." : ":", -1)) {
            var value = new BigInteger(group, isV4 ? 10 : 16);
            if (value.bitLength() > groupBits) return Optional.empty();
            address = address.shiftLeft(groupBits).or(value);
            width += groupBits;
        }
        int prefix = range.group(2) == null ? width : Integer.parseInt(range.group(2));
        return prefix > width ? Optional.empty() : Optional.of(new IpRange(address, width, prefix));
    }

    /// Writes out the groups that `::` stands for.
    private static String withZeros(String address) {
        int gap = address.indexOf("::");
        if (gap < 0) return address;
        String before = gap == 0 ? "" : address.substring(0, gap + 1);
        String after = gap + 2 == address.length() ? "" : address.substring(gap + 1);
        int missing =
                IPV6_GROUPS - (int) (before + after).chars().filter(each -> each == ':').count();
        return before + "0" + ":0".repeat(Math.max(0, missing - 1)) + after;
    }

    boolean includes(IpRange client) {
        return width == client.width && address.xor(client.address).bitLength() <= width - prefix;
    }
}
