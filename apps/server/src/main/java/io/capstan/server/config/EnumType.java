package io.capstan.server.config;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.Suggestion;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// One of the constants of an enum, in lower case.
record EnumType<E extends Enum<E>>(Class<E> of) implements SettingType<E> {
    @Override
    public ParseResult<E> parse(String text) {
        for (E each : of.getEnumConstants())
            if (print(each).equals(text)) return new ParseResult.Value<>(each);
        return new ParseResult.Invalid<>(
                "'"
                        + text
                        + "' is not one of "
                        + String.join(", ", words())
                        + Suggestion.closest(text, words())
                                .map(near -> "; did you mean '" + near + "'?")
                                .orElse(""));
    }

    private List<String> words() {
        return Arrays.stream(of.getEnumConstants()).map(this::print).toList();
    }

    @Override
    public String print(E value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String syntax() {
        return "WORD";
    }

    @Override
    public String range() {
        return String.join(", ", words());
    }
}
