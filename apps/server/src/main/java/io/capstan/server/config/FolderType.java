package io.capstan.server.config;

import io.capstan.core.consistency.ParseResult;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/// A folder. A relative path starts at the process's working directory, not at the file that sets
/// it.
public record FolderType() implements SettingType<Path> {
    @Override
    public ParseResult<Path> parse(String text) {
        try {
            return new ParseResult.Value<>(Path.of(text));
        } catch (InvalidPathException e) {
            return new ParseResult.Invalid<>(
                    "'" + text + "' is not a valid path: " + e.getReason());
        }
    }

    @Override
    public String syntax() {
        return "DIR";
    }
}
