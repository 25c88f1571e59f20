package io.capstan.redis.script;

import io.capstan.redis.command.Command;

import java.util.List;

/// The commands that run Lua scripts.
public final class ScriptCommands {
    private ScriptCommands() {}

    public static List<Command> all() {
        return List.of();
    }
}
