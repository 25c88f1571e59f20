package io.capstan.redis.data.stream;

import io.capstan.redis.command.Command;

import java.util.List;

/// The commands on streams.
public final class StreamCommands {
    private StreamCommands() {}

    public static List<Command> all() {
        return List.of();
    }
}
