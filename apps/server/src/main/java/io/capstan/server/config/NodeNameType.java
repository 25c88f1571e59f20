package io.capstan.server.config;

import io.capstan.core.consistency.ParseResult;
import java.util.regex.Pattern;

/// A node's name. It appears in paths, log lines and metric labels.
public record NodeNameType() implements SettingType<String> {
    private static final int MOST_CHARACTERS = 64;
    private static final Pattern FORM =
            Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0," + (MOST_CHARACTERS - 1) + "}");

    @Override
    public ParseResult<String> parse(String text) {
        return FORM.matcher(text).matches()
                ? new ParseResult.Value<>(text)
                : new ParseResult.Invalid<>(
                        "'" + text + "' is not a valid name; allowed: " + range());
    }

    @Override
    public String syntax() {
        return "NAME";
    }

    @Override
    public String range() {
        return "letters, digits, '.', '_' and '-', at most " + MOST_CHARACTERS;
    }
}
