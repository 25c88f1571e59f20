package io.capstan.saga.file;

import io.capstan.core.consistency.Suggestion;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A mapping whose keys are all known.
final class YamlFields {
    private final YamlValue mapping;
    private final String what;
    private final Map<String, YamlValue> entries;

    YamlFields(YamlValue mapping, String what, List<String> known) {
        this.mapping = mapping;
        this.what = what;
        entries = mapping.entries();
        entries.forEach((key, value) -> {
            if (!known.contains(key))
                throw value.error(what + " has no key '" + key + "'; " + advice(key, known));
        });
    }

    static String advice(String mistyped, List<String> known) {
        return Suggestion.closest(mistyped, known)
                .map(near -> "did you mean '" + near + "'?")
                .orElse(known.isEmpty() ? "it has none" : "it has " + String.join(", ", known));
    }

    Optional<YamlValue> optional(String key) {
        return Optional.ofNullable(entries.get(key));
    }

    YamlValue required(String key) {
        return optional(key).orElseThrow(() -> mapping.error(what + " needs '" + key + "'"));
    }

    /// The only one of these keys that it has.
    String oneOf(List<String> keys) {
        List<String> present = entries.keySet().stream().filter(keys::contains).toList();
        if (present.isEmpty())
            throw mapping.error(what + " needs one of " + String.join(", ", keys));
        if (present.size() == 1) return present.getFirst();
        throw required(present.get(1))
                .error(
                        what
                                + " cannot have both '"
                                + present.get(0)
                                + "' and '"
                                + present.get(1)
                                + "'");
    }
}
