package io.capstan.redis.data.set;

import io.capstan.redis.command.Command;

import java.util.List;

/// The commands on sets.
public final class SetCommands {
    private SetCommands() {}

    public static List<Command> all() {
        return List.of();
    }
}
