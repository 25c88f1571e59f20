package io.capstan.server.config;

import io.capstan.core.consistency.Suggestion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// All settings of a node, in the order in which they are shown. Every setting here has an effect.
///
/// Invariants
/// 1. No two settings share a key, an environment variable or a flag.
/// 2. The defaults satisfy all [CrossChecks].
public final class Schema {
    /// All settings.
    public static final List<Setting<?>> ALL = all();

    private static final List<String> KEYS = ALL.stream().<String>map(Setting::key).toList();

    private Schema() {}

    private static List<Setting<?>> all() {
        List<Setting<?>> all = new ArrayList<>(NodeSchema.ALL);
        all.addAll(SqlSchema.ALL);
        all.addAll(GatewaySchema.ALL);
        all.addAll(RaftSchema.ALL);
        all.addAll(HostSchema.ALL);
        all.addAll(TelemetrySchema.ALL);
        all.addAll(ConsoleSettings.ALL);
        return List.copyOf(all);
    }

    static Optional<Setting<?>> find(String key) {
        for (Setting<?> setting : ALL) if (setting.key().equals(key)) return Optional.of(setting);
        return Optional.empty();
    }

    /// The message for an unknown key.
    static String unknown(String key) {
        return "there is no setting '"
                + key
                + "'"
                + nearest(key).map(near -> "; did you mean '" + near + "'?").orElse("");
    }

    /// The last part of a key, such as `segment_size`, suggests the full key.
    private static Optional<String> nearest(String key) {
        for (String known : KEYS) if (known.endsWith("." + key)) return Optional.of(known);
        return Suggestion.closest(key, KEYS);
    }
}
