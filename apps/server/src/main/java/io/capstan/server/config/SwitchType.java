package io.capstan.server.config;

import io.capstan.core.consistency.ParseResult;

/// On or off; `true` and `false` are accepted too.
public record SwitchType() implements SettingType<Boolean> {
    @Override
    public ParseResult<Boolean> parse(String text) {
        if (text.equals("on") || text.equals("true")) return new ParseResult.Value<>(true);
        if (text.equals("off") || text.equals("false")) return new ParseResult.Value<>(false);
        return new ParseResult.Invalid<>("'" + text + "' is neither on nor off");
    }

    @Override
    public String print(Boolean value) {
        return value ? "on" : "off";
    }

    @Override
    public String syntax() {
        return "on or off";
    }
}
