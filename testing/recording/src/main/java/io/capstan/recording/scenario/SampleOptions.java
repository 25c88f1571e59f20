package io.capstan.recording.scenario;

import io.capstan.core.policy.ProtocolRules;
import io.capstan.kernel.protocol.ReplicationProtocol;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Turns the policies that a protocol declares for tests into the options of a table.
public final class SampleOptions {
    private static final String CONFLICT = "conflict";

    private SampleOptions() {}

    /// The table that stands for the protocol in the tour, in benchmarks and in the fault lab.
    public static SortedMap<String, String> of(ReplicationProtocol<?> protocol) {
        return complete(protocol.rules(), parse(protocol.simulatedPolicies().getFirst()));
    }

    /// Adds the protocol's name and, where users must choose one, the simplest rule for conflicts.
    public static SortedMap<String, String> complete(
            ProtocolRules rules, Map<String, String> options) {
        SortedMap<String, String> all = new TreeMap<>(options);
        all.put("replication", rules.name());
        if (rules.options().stream().anyMatch(option -> option.name().equals(CONFLICT)))
            all.putIfAbsent(CONFLICT, "lww");
        return all;
    }

    /// Parses `read_quorum=one,write_quorum=one`. Throws [IllegalArgumentException] if a part has
    /// another form.
    public static SortedMap<String, String> parse(String text) {
        SortedMap<String, String> options = new TreeMap<>();
        if (text.isBlank()) return options;
        for (String part : text.split(",", -1)) {
            int sign = part.indexOf('=');
            if (sign < 1)
                throw new IllegalArgumentException("'" + part + "' is not of the form key=value");
            options.put(part.substring(0, sign).strip(), part.substring(sign + 1).strip());
        }
        return options;
    }

    /// `key=value` for each option, with the separator between them.
    public static String format(Map<String, String> options, String separator) {
        return options.entrySet().stream()
                .map(option -> option.getKey() + "=" + option.getValue())
                .collect(Collectors.joining(separator));
    }
}
