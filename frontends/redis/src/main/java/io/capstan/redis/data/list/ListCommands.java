package io.capstan.redis.data.list;

import io.capstan.redis.command.Command;

import java.util.List;

/// The commands on lists.
public final class ListCommands {
    private ListCommands() {}

    public static List<Command> all() {
        return List.of();
    }
}
