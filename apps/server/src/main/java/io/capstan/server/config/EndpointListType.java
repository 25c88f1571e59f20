package io.capstan.server.config;

import io.capstan.core.consistency.ParseResult;
import io.capstan.node.identity.InitialCluster;
import java.util.ArrayList;
import java.util.List;

/// A comma-separated list of distinct addresses, at most [InitialCluster#MAX_FOUNDERS].
public record EndpointListType() implements SettingType<List<String>> {
    @Override
    public ParseResult<List<String>> parse(String text) {
        List<String> addresses = new ArrayList<>();
        for (String one : text.split(",", -1))
            switch (new EndpointType().parse(one.strip())) {
                case ParseResult.Invalid<String>(String message) -> {
                    return new ParseResult.Invalid<>(message);
                }
                case ParseResult.Value<String>(String address) -> {
                    if (addresses.contains(address))
                        return new ParseResult.Invalid<>(
                                "'" + text + "' contains an address twice");
                    addresses.add(address);
                }
            }
        return addresses.size() <= InitialCluster.MAX_FOUNDERS
                ? new ParseResult.Value<>(List.copyOf(addresses))
                : new ParseResult.Invalid<>("expected " + range() + ", not " + addresses.size());
    }

    @Override
    public String print(List<String> value) {
        return String.join(",", value);
    }

    @Override
    public String syntax() {
        return "HOST:PORT[,..]";
    }

    @Override
    public String range() {
        return "1 to " + InitialCluster.MAX_FOUNDERS + " addresses";
    }
}
