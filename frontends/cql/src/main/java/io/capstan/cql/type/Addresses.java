package io.capstan.cql.type;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.ErrorKind;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses and prints values of the type `inet`. It never looks up a name.
public final class Addresses {
    private static final Pattern IPV4 =
            Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})");
    private static final Pattern GROUP = Pattern.compile("\\p{XDigit}{1,4}");

    private Addresses() {}

    /// Null if the text is no address. An IPv6 address that stands for one of IPv4 becomes that.
    public static @Nullable Bytes parse(String text) {
        if (!text.contains(":")) return parseIpv4(text);
        int gap = text.indexOf("::");
        Bytes head = parseGroups(gap < 0 ? text : text.substring(0, gap));
        Bytes tail = gap < 0 ? Bytes.EMPTY : parseGroups(text.substring(gap + 2));
        if (head == null || tail == null) return null;
        int zeros = 16 - head.length() - tail.length();
        if (gap < 0 ? zeros != 0 : zeros <= 0) return null;
        Bytes address = head.concat(Bytes.wrap(new byte[zeros])).concat(tail);
        return address.longAt(0) == 0 && address.intAt(8) == 0xFFFF
                ? address.slice(12, 16)
                : address;
    }

    private static @Nullable Bytes parseIpv4(String text) {
        Matcher match = IPV4.matcher(text);
        if (!match.matches()) return null;
        var out = new BodyWriter();
        for (int group = 1; group <= 4; group++) {
            int number = Integer.parseInt(match.group(group));
            if (number > 255) return null;
            out.int8(number);
        }
        return out.toBytes();
    }

    private static @Nullable Bytes parseGroups(String text) {
        if (text.isEmpty()) return Bytes.EMPTY;
        var out = new BodyWriter();
        for (String group : text.split(":", -1)) {
            Bytes bytes =
                    GROUP.matcher(group).matches()
                            ? Numbers.ofWidth(Integer.parseInt(group, 16), 2)
                            : parseIpv4(group);
            if (bytes == null) return null;
            out.raw(bytes);
        }
        return out.toBytes();
    }

    static String text(Bytes address) {
        var in = new BodyReader(address, ErrorKind.INVALID, "inet");
        var text = new StringJoiner(address.length() == 4 ? "." : ":");
        while (in.remaining() > 0)
            text.add(
                    address.length() == 4
                            ? Integer.toString(in.int8())
                            : Integer.toHexString(in.int16()));
        return text.toString();
    }
}
