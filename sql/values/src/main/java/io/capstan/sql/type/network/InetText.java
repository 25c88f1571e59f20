package io.capstan.sql.type.network;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads and prints IP addresses. IPv6 is printed as in RFC 5952.
public final class InetText {
    private static final int MAX_LENGTH = 64;
    private static final int V6_GROUPS = 8;
    private static final Pattern V4 = Pattern.compile("\\d{1,9}(\\.\\d{1,9}){0,3}\\.?");
    private static final Pattern V4_HEX = Pattern.compile("0[xX]\\p{XDigit}{1,8}");
    private static final Pattern V4_IN_V6 =
            Pattern.compile("(0|[1-9]\\d{0,2})(\\.(0|[1-9]\\d{0,2})){3}");
    private static final Pattern GROUP = Pattern.compile("\\p{XDigit}{1,4}");
    private static final Pattern MASK = Pattern.compile("\\d{1,9}");

    private InetText() {}

    /// Null if the text is no address. A network may omit octets, and then has its class's mask.
    public static @Nullable Inet parse(String text, boolean isNetwork) {
        if (text.length() > MAX_LENGTH) return null;
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        if (slash >= 0 && !MASK.matcher(text.substring(slash + 1)).matches()) return null;
        int mask = slash < 0 ? -1 : Integer.parseInt(text.substring(slash + 1));
        return address.contains(":") ? parseV6(address, mask) : parseV4(address, mask, isNetwork);
    }

    public static String host(Inet value) {
        return value.isV4() ? dotted(value.bytes()) : colons(value.bytes(), V6_GROUPS, 2);
    }

    public static String withMask(Inet value) {
        return host(value) + "/" + value.maskLength();
    }

    /// Omits the mask of a single host.
    public static String brief(Inet value) {
        return value.maskLength() == value.width() ? host(value) : withMask(value);
    }

    /// Omits the part of a network's address that lies beyond its mask.
    public static String abbreviated(Inet network) {
        int mask = network.maskLength();
        if (network.isV4())
            return dotted(network.bytes().slice(0, Math.max(1, Math.ceilDiv(mask, Byte.SIZE))))
                    + "/"
                    + mask;
        return (mask == 0 ? "::" : colons(network.bytes(), Math.max(2, Math.ceilDiv(mask, 16)), 1))
                + "/"
                + mask;
    }

    private static @Nullable Inet parseV4(String text, int givenMask, boolean isNetwork) {
        byte[] octets = octets(text, isNetwork);
        if (octets.length == 0 || givenMask > Inet.V4_BITS) return null;
        int mask = givenMask >= 0 ? givenMask : isNetwork ? classMask(octets) : Inet.V4_BITS;
        if (!isNetwork && mask / Byte.SIZE > octets.length) return null;
        return new Inet(Inet.V4_BITS, new BigInteger(1, Arrays.copyOf(octets, 4)), mask);
    }

    /// None if the text is malformed.
    private static byte[] octets(String text, boolean isNetwork) {
        if (isNetwork && V4_HEX.matcher(text).matches())
            return HexFormat.of().parseHex(text.substring(2) + "0".repeat(text.length() % 2));
        if (!V4.matcher(text).matches() || (isNetwork && text.endsWith("."))) return new byte[0];
        String[] parts = text.split("\\.", 0);
        byte[] octets = new byte[parts.length];
        for (int i = 0; i < parts.length; i++) {
            int octet = Integer.parseInt(parts[i]);
            if (octet > 255) return new byte[0];
            octets[i] = (byte) octet;
        }
        return octets;
    }

    private static int classMask(byte[] octets) {
        int first = octets[0] & 0xff;
        if (first == 224 && octets.length == 1) return 4;
        int ofClass =
                first >= 240 ? 32 : first >= 224 ? 8 : first >= 192 ? 24 : first >= 128 ? 16 : 8;
        return Math.max(ofClass, octets.length * Byte.SIZE);
    }

    private static @Nullable Inet parseV6(String text, int mask) {
        int gap = text.indexOf("::");
        Bytes head = groups(gap < 0 ? text : text.substring(0, gap), gap < 0);
        Bytes tail = gap < 0 ? Bytes.EMPTY : groups(text.substring(gap + 2), true);
        if (head == null || tail == null || mask > Inet.V6_BITS) return null;
        int missing = 2 * V6_GROUPS - head.length() - tail.length();
        if (gap < 0 ? missing != 0 : missing <= 0) return null;
        Bytes all = head.concat(Bytes.wrap(new byte[missing])).concat(tail);
        return new Inet(
                Inet.V6_BITS, new BigInteger(1, all.toArray()), mask < 0 ? Inet.V6_BITS : mask);
    }

    private static @Nullable Bytes groups(String text, boolean endsAddress) {
        var out = new WireWriter();
        String[] parts = text.isEmpty() ? new String[0] : text.split(":", -1);
        for (int i = 0; i < parts.length; i++) {
            if (GROUP.matcher(parts[i]).matches()) {
                int group = Integer.parseInt(parts[i], 16);
                out.u8(group >> 8).u8(group & 0xff);
                continue;
            }
            byte[] octets = octets(parts[i], false);
            if (!endsAddress
                    || i < parts.length - 1
                    || octets.length == 0
                    || !V4_IN_V6.matcher(parts[i]).matches()) return null;
            out.raw(Bytes.wrap(octets));
        }
        return out.take();
    }

    private static String dotted(Bytes octets) {
        var out = new StringJoiner(".");
        for (int i = 0; i < octets.length(); i++) out.add(Integer.toString(octets.at(i) & 0xff));
        return out.toString();
    }

    /// Prints the first groups, with `::` for the longest run of at least `shortestGap` zeros.
    private static String colons(Bytes address, int count, int shortestGap) {
        var groups = new ArrayList<String>();
        int gapStart = 0;
        int gapLength = 0;
        int run = 0;
        for (int i = 0; i < count; i++) {
            int group = ((address.at(2 * i) & 0xff) << 8) | (address.at(2 * i + 1) & 0xff);
            groups.add(Integer.toHexString(group));
            run = group == 0 ? run + 1 : 0;
            if (run > gapLength) {
                gapLength = run;
                gapStart = i + 1 - run;
            }
        }
        if (gapLength < shortestGap) return String.join(":", groups);
        boolean embedsV4 =
                count == V6_GROUPS
                        && gapStart == 0
                        && (gapLength == 6 || (gapLength == 5 && groups.get(5).equals("ffff")));
        if (embedsV4) return (gapLength == 5 ? "::ffff:" : "::") + dotted(address.slice(12, 16));
        return String.join(":", groups.subList(0, gapStart))
                + "::"
                + String.join(":", groups.subList(gapStart + gapLength, count));
    }
}
