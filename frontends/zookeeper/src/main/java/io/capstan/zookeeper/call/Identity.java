package io.capstan.zookeeper.call;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Who a client is, or whom an entry of an ACL means.
public record Identity(String scheme, String id) {
    public static final Identity ANYONE = new Identity("world", "anyone");

    private static final Pattern IP_RANGE =
            Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})(?:/(\\d{1,2}))?");

    private record Range(long address, int bits) {}

    /// Whether an ACL may name it.
    public boolean isValid() {
        return switch (scheme) {
            case "world" -> equals(ANYONE);
            case "digest" -> id.matches("[^:]*:[^:]+:*");
            case "ip" -> range().isPresent();
            case "x509" -> id.contains("=");
            default -> false;
        };
    }

    boolean includes(Identity client) {
        if (!scheme.equals("ip") || !client.scheme.equals(scheme)) return equals(client);
        return range().flatMap(own ->
                        client.range()
                                .filter(its ->
                                        (own.address ^ its.address) >> (Integer.SIZE - own.bits)
                                                == 0))
                .isPresent();
    }

    private Optional<Range> range() {
        Matcher parts = IP_RANGE.matcher(id);
        if (!parts.matches()) return Optional.empty();
        long address = 0;
        for (int group = 1; group <= Integer.BYTES; group++) {
            int octet = Integer.parseInt(parts.group(group));
            if (octet > 255) return Optional.empty();
            address = (address << Byte.SIZE) | octet;
        }
        int bits = parts.group(5) == null ? Integer.SIZE : Integer.parseInt(parts.group(5));
        return bits > Integer.SIZE ? Optional.empty() : Optional.of(new Range(address, bits));
    }

    static Identity read(WireReader in) {
        return in.bool() ? ANYONE : new Identity(in.text(), in.text());
    }

    void write(WireWriter out) {
        if (equals(ANYONE)) out.bool(true);
        else out.bool(false).text(scheme).text(id);
    }
}
