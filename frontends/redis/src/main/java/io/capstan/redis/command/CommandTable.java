package io.capstan.redis.command;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Texts;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds commands by the words that a client or script has sent.
public final class CommandTable {
    private final Map<String, List<Command>> groups = new LinkedHashMap<>();
    private final Map<String, Command> byName = new LinkedHashMap<>();
    private final Set<String> containers = new TreeSet<>();

    /// `groups` has the commands under their headings in the manual.
    public CommandTable(Map<String, List<Command>> groups) {
        this.groups.putAll(groups);
        for (List<Command> group : groups.values())
            for (Command command : group) {
                Invariant.check(byName.put(command.name(), command) == null, "%s twice", command);
                int bar = command.name().indexOf('|');
                if (bar > 0) containers.add(command.name().substring(0, bar));
            }
    }

    public CommandTable without(Command.Flag flag) {
        Map<String, List<Command>> rest = new LinkedHashMap<>();
        groups.forEach((name, group) ->
                rest.put(name, group.stream().filter(each -> !each.is(flag)).toList()));
        return new CommandTable(rest);
    }

    public Map<String, List<Command>> groups() {
        return Collections.unmodifiableMap(groups);
    }

    /// The command that a client or script means. Throws if there is none, or if the number of
    /// words does not fit.
    public Command find(List<Bytes> words) {
        Command command = findAny(words);
        if (command.is(Command.Flag.INTERNAL)) throw unknown(words);
        return command;
    }

    /// [#find] for what a gateway has sent.
    public Command findAny(List<Bytes> words) {
        String name = Texts.word(words.getFirst());
        Command command = name.contains("|") ? null : byName.get(name);
        if ((command == null || words.size() > 1) && containers.contains(name))
            command = subcommand(name, words);
        if (command == null) throw unknown(words);
        if (command.arity() > 0 ? words.size() != command.arity() : words.size() < -command.arity())
            throw RedisError.arity(command.name());
        return command;
    }

    /// The command or subcommand that the first words name, whatever follows.
    public @Nullable Command named(List<Bytes> words) {
        String name = Texts.word(words.getFirst());
        boolean hasSubcommand = words.size() > 1 && containers.contains(name);
        return byName.get(hasSubcommand ? name + "|" + Texts.word(words.get(1)) : name);
    }

    private Command subcommand(String container, List<Bytes> words) {
        if (words.size() == 1) throw RedisError.arity(container);
        Command command = byName.get(container + "|" + Texts.word(words.get(1)));
        if (command != null) return command;
        throw RedisError.of(
                "unknown subcommand '"
                        + Texts.quoted(words.get(1))
                        + "'. Try "
                        + container.toUpperCase(Locale.ROOT)
                        + " HELP.");
    }

    private static RedisError unknown(List<Bytes> words) {
        StringBuilder arguments = new StringBuilder();
        for (int i = 1; i < words.size() && arguments.length() < 128; i++)
            arguments.append('\'').append(Texts.quoted(words.get(i))).append("' ");
        return RedisError.of(
                "unknown command '"
                        + Texts.quoted(words.getFirst())
                        + "', with args beginning with: "
                        + arguments);
    }
}
