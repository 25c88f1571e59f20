package io.capstan.redis.data.string;

import io.capstan.redis.command.Command;

import java.util.List;

/// The commands on the bits of strings.
public final class BitCommands {
    private BitCommands() {}

    public static List<Command> all() {
        return List.of();
    }
}
