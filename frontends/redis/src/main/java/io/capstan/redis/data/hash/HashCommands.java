package io.capstan.redis.data.hash;

import io.capstan.redis.command.Command;

import java.util.List;

/// The commands on hashes.
public final class HashCommands {
    private HashCommands() {}

    public static List<Command> all() {
        return List.of();
    }
}
