package io.capstan.client.net;

import io.capstan.core.port.HostPort;
import java.util.ArrayList;
import java.util.List;

/// The address of a node, written as `HOST:PORT` or `[::1]:PORT`. The port is 1 to 65535.
public record Address(String host, int port) {
    private static final int MAX_PORT = 65_535;

    public Address {
        if (host.isBlank() || port < 1 || port > MAX_PORT)
            throw new IllegalArgumentException(
                    "'" + host + ":" + port + "' is not an address; use HOST:PORT");
    }

    /// Parses one address. Throws [IllegalArgumentException] with a readable message.
    public static Address parse(String text) {
        HostPort parsed = HostPort.parse(text);
        return new Address(parsed.host(), parsed.port());
    }

    /// Parses several addresses, separated by commas.
    public static List<Address> parseAll(String text) {
        List<Address> addresses = new ArrayList<>();
        for (String each : text.split(",", -1)) addresses.add(parse(each.strip()));
        return addresses;
    }

    @Override
    public String toString() {
        return new HostPort(host, port).toString();
    }
}
