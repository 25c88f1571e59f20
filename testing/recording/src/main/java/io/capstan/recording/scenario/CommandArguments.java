package io.capstan.recording.scenario;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.policy.ProtocolRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The arguments of one command. Options stand at the end, as `name=value` or `word value`; reading
/// one removes it.
public final class CommandArguments {
    private final List<String> rest;
    private final String line;

    public CommandArguments(String line) {
        this.line = line;
        this.rest = new ArrayList<>(List.of(line.split("\\s+")));
    }

    public boolean isEmpty() {
        return rest.isEmpty();
    }

    /// Removes and returns the next argument; throws if there is none.
    public String next(String what) {
        if (rest.isEmpty()) throw new IllegalArgumentException("'" + line + "' needs " + what);
        return rest.removeFirst();
    }

    /// Removes and returns all remaining arguments.
    public List<String> rest() {
        List<String> all = List.copyOf(rest);
        rest.clear();
        return all;
    }

    /// Removes `name=value` and returns the value.
    public Optional<String> option(String name) {
        for (int i = 0; i < rest.size(); i++) {
            if (rest.get(i).startsWith(name + "="))
                return Optional.of(rest.remove(i).substring(name.length() + 1));
        }
        return Optional.empty();
    }

    public int number(String name, int usual) {
        return option(name).map(Integer::valueOf).orElse(usual);
    }

    /// Removes the table options. Unless they say otherwise, the table has one shard, and its
    /// protocol's usual number of replicas if there are so many nodes.
    public TablePolicy policy(ProtocolRegistry protocols, int nodes) {
        Map<String, String> options = new TreeMap<>();
        options.put("shards", "1");
        for (String key : protocols.optionNames())
            option(key).ifPresent(value -> options.put(key, value));
        int usual =
                protocols
                        .named(options.getOrDefault("replication", ""))
                        .map(ProtocolRules::defaultReplicas)
                        .orElse(TablePolicy.DEFAULT.replicas());
        options.putIfAbsent("replicas", Integer.toString(Math.min(usual, nodes)));
        return protocols.parse(options).orElseThrow();
    }

    /// Removes this word and returns whether it was there.
    boolean takeFlag(String word) {
        return rest.remove(word);
    }

    /// Removes `word` and the argument after it, and returns that argument.
    public Optional<String> takeOption(String word) {
        int at = rest.indexOf(word);
        if (at < 0) return Optional.empty();
        rest.remove(at);
        if (at == rest.size())
            throw new IllegalArgumentException("'" + line + "' needs a value after '" + word + "'");
        return Optional.of(rest.remove(at));
    }

    /// Groups in braces, in order: `{n1} | {n2 n3}`.
    public List<List<String>> groups() {
        List<List<String>> groups = new ArrayList<>();
        String text = String.join(" ", rest);
        rest.clear();
        int open = text.indexOf('{');
        while (open >= 0) {
            int close = text.indexOf('}', open);
            if (close < 0) throw new IllegalArgumentException("'" + line + "' is missing a '}'");
            groups.add(List.of(text.substring(open + 1, close).strip().split("\\s+")));
            open = text.indexOf('{', close);
        }
        return groups;
    }

    /// Removes the next argument, a duration such as `250ms` or `2s`, and returns its nanoseconds.
    public long nanos() {
        return duration(next("a time")).toNanos();
    }

    static Duration duration(String text) {
        return valid(Durations.parse(text));
    }

    public static Consistency level(String text) {
        return valid(LevelChoice.parseLevel(text));
    }

    private static <T> T valid(ParseResult<T> parsed) {
        return switch (parsed) {
            case ParseResult.Value<T>(T value) -> value;
            case ParseResult.Invalid<T>(String message) ->
                    throw new IllegalArgumentException(message);
        };
    }
}
