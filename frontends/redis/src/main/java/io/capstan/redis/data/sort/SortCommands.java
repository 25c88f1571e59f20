package io.capstan.redis.data.sort;

import io.capstan.redis.command.Command;

import java.util.List;

/// The command that sorts a collection.
public final class SortCommands {
    private SortCommands() {}

    public static List<Command> all() {
        return List.of();
    }
}
