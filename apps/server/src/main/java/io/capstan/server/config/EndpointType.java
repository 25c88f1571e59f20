package io.capstan.server.config;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.port.HostPort;

/// One address, [HostPort]. Nodes identify each other by this text, so host names are not resolved
/// here.
public record EndpointType() implements SettingType<String> {
    @Override
    public ParseResult<String> parse(String text) {
        try {
            HostPort address = HostPort.parse(text);
            return address.port() > 0
                    ? new ParseResult.Value<>(address.toString())
                    : new ParseResult.Invalid<>(
                            "'" + text + "' is not an address; write HOST:PORT");
        } catch (IllegalArgumentException e) {
            return new ParseResult.Invalid<>(String.valueOf(e.getMessage()));
        }
    }

    /// The host part of an address.
    static String host(String address) {
        return HostPort.parse(address).hostText();
    }

    static int port(String address) {
        return HostPort.parse(address).port();
    }

    @Override
    public String syntax() {
        return "HOST:PORT";
    }
}
