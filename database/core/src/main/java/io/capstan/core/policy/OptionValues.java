package io.capstan.core.policy;

import io.capstan.core.consistency.ByteSizes;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.Suggestion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The options that a user has written for one table. Case and surrounding blanks of values do not
/// matter. An invalid value is refused with the nearest valid one.
public final class OptionValues {
    private final SortedMap<String, String> given;
    private final List<String> notices = new ArrayList<>();

    OptionValues(Map<String, String> given) {
        this.given = new TreeMap<>(given);
    }

    Set<String> names() {
        return given.keySet();
    }

    List<String> notices() {
        return notices;
    }

    public Optional<String> value(String key) {
        return Optional.ofNullable(given.get(key))
                .map(value -> value.strip().toLowerCase(Locale.ROOT));
    }

    public String oneOf(String key, String otherwise, List<String> allowed) {
        String value = value(key).orElse(otherwise);
        if (allowed.contains(value)) return value;
        throw refusal(
                key + " cannot be '" + value + "'; it is " + alternatives(allowed),
                key + "=" + Suggestion.closest(value, allowed).orElse(otherwise));
    }

    public boolean isOn(String key) {
        String value = value(key).orElse("off");
        if (value.equals("on") || value.equals("off")) return value.equals("on");
        throw refusal(key + " cannot be '" + value + "'; it is on or off", key + "=off");
    }

    public int number(String key, int otherwise, int least, int most) {
        Optional<String> text = value(key);
        if (text.isEmpty()) return otherwise;
        if (!text.get().matches("-?\\d{1,9}"))
            throw refusal(
                    key + " must be a number, not '" + text.get() + "'", key + "=" + otherwise);
        int number = Integer.parseInt(text.get());
        if (number >= least && number <= most) return number;
        throw refusal(
                key + "=" + number + " is not within " + least + " to " + most,
                key + "=" + Math.clamp(number, least, most));
    }

    /// A size such as `64MiB`, whose unit keeps its case. A refusal advises `example`.
    Optional<Long> size(String key, long example) {
        String text = given.get(key);
        if (text == null) return Optional.empty();
        return switch (ByteSizes.parse(text.strip())) {
            case ParseResult.Value<Long>(Long bytes) -> Optional.of(bytes);
            case ParseResult.Invalid<Long>(String why) ->
                    throw refusal(key + ": " + why, key + "=" + ByteSizes.print(example));
        };
    }

    /// Tells the user of a choice that works but has no benefit.
    public void note(String text) {
        notices.add(text);
    }

    /// For protocols that need majorities.
    public void noteEvenReplicas(int replicas) {
        if (replicas % 2 != 0) return;
        int survives = (replicas - 1) / 2;
        note(
                String.format(
                        Locale.ROOT,
                        "replicas=%d tolerates %d down, like replicas=%d, but writes wait for one"
                                + " more copy; replicas=%d tolerates %d",
                        replicas,
                        survives,
                        replicas - 1,
                        replicas + 1,
                        survives + 1));
    }

    /// To be thrown. `nearest`: the nearest valid setting, as `key=value`.
    public InvalidOptionException refusal(String reason, String nearest) {
        return new InvalidOptionException(reason, nearest);
    }

    /// Such as `one, two or three`.
    public static String alternatives(List<String> words) {
        if (words.size() == 1) return words.getFirst();
        return String.join(", ", words.subList(0, words.size() - 1)) + " or " + words.getLast();
    }
}
