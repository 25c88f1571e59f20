package io.capstan.zookeeper.call;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Who a client is, or whom an entry of an ACL means.
public record Identity(String scheme, String id) {
    public static final Identity ANYONE = new Identity("world", "anyone");

    /// Whether an ACL may name it.
    public boolean isValid() {
        return switch (scheme) {
            case "world" -> equals(ANYONE);
            case "digest" -> id.matches("[^:]*:[^:]+:*");
            case "ip" -> IpRange.parse(id).isPresent();
            case "x509" -> id.contains("=");
            default -> false;
        };
    }

    boolean includes(Identity client) {
        if (!scheme.equals("ip") || !client.scheme.equals(scheme)) return equals(client);
        return IpRange.parse(id)
                .flatMap(own -> IpRange.parse(client.id).filter(own::includes))
                .isPresent();
    }

    static Identity read(WireReader in) {
        return in.bool() ? ANYONE : new Identity(in.text(), in.text());
    }

    void write(WireWriter out) {
        if (equals(ANYONE)) out.bool(true);
        else out.bool(false).text(scheme).text(id);
    }
}
