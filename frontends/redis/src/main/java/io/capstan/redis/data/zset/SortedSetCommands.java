package io.capstan.redis.data.zset;

import io.capstan.redis.command.Command;

import java.util.List;

/// The commands on sorted sets.
public final class SortedSetCommands {
    private SortedSetCommands() {}

    public static List<Command> all() {
        return List.of();
    }
}
