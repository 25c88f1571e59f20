package io.capstan.core.port;

import java.util.Locale;

/// Where something listens, as people write it: `db1:7400`, `10.0.0.1:7400`, `[::1]:7400`. The
/// brackets may be missing. An IPv6 address is kept in the one form that RFC 5952 recommends, so
/// that two ways to write it are one address; a name stays as it was written.
public record HostPort(String host, int port) {
    private static final int MAX_PORT = 65_535;
    private static final int GROUPS = 8;

    /// Throws [IllegalArgumentException] with a message for people. Port 0 is the system's choice.
    public static HostPort parse(String text) {
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, Math.max(0, colon));
        boolean bracketed = host.startsWith("[") && host.endsWith("]") && host.length() > 2;
        if (bracketed) host = host.substring(1, host.length() - 1);
        String port = text.substring(colon + 1);
        boolean number =
                !port.isEmpty() && port.length() <= 5 && port.chars().allMatch(HostPort::isDigit);
        boolean strayBracket = !bracketed && (host.indexOf('[') >= 0 || host.indexOf(']') >= 0);
        if (host.isBlank() || strayBracket || !number || Integer.parseInt(port) > MAX_PORT)
            throw noAddress(text);
        if (bracketed || host.indexOf(':') >= 0) host = canonicalIpv6(host, text);
        return new HostPort(host, Integer.parseInt(port));
    }

    private static IllegalArgumentException noAddress(String text) {
        boolean v6 = text.indexOf(':') != text.lastIndexOf(':');
        return new IllegalArgumentException(
                "'"
                        + text
                        + "' is not an address; write HOST:PORT"
                        + (v6 ? ", an IPv6 address in brackets: [::1]:7400" : ""));
    }

    private static boolean isDigit(int letter) {
        return letter >= '0' && letter <= '9';
    }

    private static String canonicalIpv6(String host, String text) {
        int percent = host.indexOf('%');
        String zone = percent < 0 ? "" : host.substring(percent);
        String address = percent < 0 ? host : host.substring(0, percent);
        int gap = address.indexOf("::");
        int[] head = groups(gap < 0 ? address : address.substring(0, gap), text);
        int[] tail = groups(gap < 0 ? "" : address.substring(gap + 2), text);
        int given = head.length + tail.length;
        if (gap < 0 ? given != GROUPS : given >= GROUPS) throw noAddress(text);
        int[] all = new int[GROUPS];
        System.arraycopy(head, 0, all, 0, head.length);
        System.arraycopy(tail, 0, all, GROUPS - tail.length, tail.length);
        return print(all) + zone;
    }

    /// The 16-bit groups of a part without a gap; the last may be an IPv4 address, which is two.
    private static int[] groups(String part, String text) {
        if (part.isEmpty()) return new int[0];
        String[] words = part.split(":", -1);
        boolean v4 = words[words.length - 1].indexOf('.') >= 0;
        int[] groups = new int[words.length + (v4 ? 1 : 0)];
        for (int i = 0; i < words.length - (v4 ? 1 : 0); i++)
            groups[i] = number(words[i], 16, 4, text);
        if (!v4) return groups;
        String[] bytes = words[words.length - 1].split("\\.", -1);
        if (bytes.length != 4) throw noAddress(text);
        for (int i = 0; i < 4; i++) {
            int at = words.length - 1 + i / 2;
            groups[at] = groups[at] << Byte.SIZE | number(bytes[i], 10, 3, text);
        }
        return groups;
    }

    private static int number(String digits, int radix, int most, String text) {
        boolean plain = digits.chars().allMatch(letter -> Character.digit(letter, radix) >= 0);
        if (digits.isEmpty() || digits.length() > most || !plain) throw noAddress(text);
        int value = Integer.parseInt(digits, radix);
        if (radix == 10 && value > 255) throw noAddress(text);
        return value;
    }

    /// The first longest run of two or more zeros becomes the gap.
    private static String print(int[] groups) {
        int from = 0;
        int length = 1;
        for (int i = 0; i < GROUPS; i++) {
            int end = i;
            while (end < GROUPS && groups[end] == 0) end++;
            if (end - i > length) {
                from = i;
                length = end - i;
            }
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < GROUPS; i++) {
            if (length > 1 && i == from) {
                text.append("::");
                i += length - 1;
            } else {
                if (!text.isEmpty() && text.charAt(text.length() - 1) != ':') text.append(':');
                text.append(Integer.toHexString(groups[i]));
            }
        }
        return text.toString().toLowerCase(Locale.ROOT);
    }

    /// The host as it stands before a port, also in a URL.
    public String hostText() {
        return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    }

    @Override
    public String toString() {
        return hostText() + ":" + port;
    }
}
