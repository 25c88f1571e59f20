package io.capstan.core.policy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Makes sure that the nearest setting of a refusal is accepted when somebody uses it.
///
/// Each rule mends only what it has found wrong, and the next rule may refuse that. For example,
/// `replication=pbft replicas=12` is first advised `replicas=9`, the most of any table, and nine
/// are advised `replicas=7`. So the advice is followed until it ends, and the user is told that
/// end.
///
/// @param check applies the rules
/// @param asked the options that the user has asked for
record Advice(Function<Map<String, String>, PolicyCheck> check, Map<String, String> asked) {
    /// After so many checks, a piece of advice counts as leading nowhere.
    private static final int MAX_CHECKS = 64;

    private static final String OR = ", or ";
    private static final Pattern STEP =
            Pattern.compile("([a-z_]+)=([^\\s,]+)|(?:omit|without) ([a-z_]+)");

    /// The options with the first choice of the advice.
    static SortedMap<String, String> follow(Map<String, String> options, String advice) {
        SortedMap<String, String> next = new TreeMap<>(options);
        for (Matcher step = STEP.matcher(choices(advice).getFirst()); step.find(); )
            if (step.group(3) == null) next.put(step.group(1), step.group(2));
            else next.remove(step.group(3));
        return next;
    }

    private static List<String> choices(String advice) {
        return List.of(advice.split(OR, -1));
    }

    /// The result for the asked options. If the rules' advice leads nowhere, as for an unknown
    /// option, the first valid one of `otherwise` is advised, or else the rules' words stay.
    PolicyCheck result(List<? extends Map<String, String>> otherwise) {
        PolicyCheck first = check.apply(asked);
        if (!(first instanceof PolicyCheck.Refused refused)) return first;
        List<String> choices = completed(choices(refused.nearest()), true);
        if (choices.isEmpty()) choices = completed(choices(refused.nearest()), false);
        if (!choices.isEmpty())
            return new PolicyCheck.Refused(refused.reason(), String.join(OR, choices));
        for (Map<String, String> options : otherwise)
            if (check.apply(options) instanceof PolicyCheck.Accepted)
                return new PolicyCheck.Refused(
                        refused.reason(), describe(options, refused.nearest()));
        return refused;
    }

    private List<String> completed(List<String> choices, boolean keepsChoice) {
        return choices.stream()
                .flatMap(choice -> completed(choice, keepsChoice).stream())
                .distinct()
                .toList();
    }

    /// Searches breadth first, so it finds the valid options that take the fewest steps. Taking a
    /// choice back is the last resort, because that often only repeats another choice.
    private Optional<String> completed(String choice, boolean keepsChoice) {
        Map<String, String> start = follow(asked, choice);
        List<Map<String, String>> seen = new ArrayList<>(List.of(asked));
        Deque<Map<String, String>> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty() && seen.size() <= MAX_CHECKS) {
            Map<String, String> options = open.remove();
            if (seen.contains(options)) continue;
            if (keepsChoice && !follow(options, choice).equals(options)) continue;
            seen.add(options);
            if (!(check.apply(options) instanceof PolicyCheck.Refused refused))
                return Optional.of(options.equals(start) ? choice : describe(options, choice));
            for (String next : choices(refused.nearest())) open.add(follow(options, next));
        }
        return Optional.empty();
    }

    /// The way from the asked options to these, such as `replication=raft, omit conflict`. What the
    /// rules have advised comes first.
    private String describe(Map<String, String> options, String advised) {
        List<String> settings =
                options.keySet().stream()
                        .filter(key -> !Objects.equals(options.get(key), asked.get(key)))
                        .sorted(Comparator.comparing(key -> !advised.contains(key + "=")))
                        .map(key -> key + "=" + options.get(key))
                        .toList();
        List<String> parts = new ArrayList<>();
        if (!settings.isEmpty()) parts.add(String.join(" ", settings));
        for (String key : new TreeMap<>(asked).keySet())
            if (!options.containsKey(key)) parts.add("omit " + key);
        return String.join(", ", parts);
    }
}
