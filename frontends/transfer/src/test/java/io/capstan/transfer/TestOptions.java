package io.capstan.transfer;

import io.capstan.transfer.read.FileLineRange;
import io.capstan.transfer.read.ReadSettings;
import io.capstan.transfer.read.TextEncoding;
import io.capstan.transfer.row.RowFormat;
import io.capstan.transfer.write.WriteSettings;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Settings spelled as the options that messages advise, so that a test can follow the advice.
public final class TestOptions {
    private final List<String> words;

    private TestOptions(String... words) {
        this.words = List.of(words);
    }

    public static ReadSettings reading(String... words) {
        TestOptions options = new TestOptions(words);
        return new ReadSettings(
                options.constant("--format", RowFormat.class),
                options.value("--key"),
                options.value("--value"),
                options.has("--header"),
                options.value("--encoding").map(name -> TextEncoding.named(name).orElseThrow()),
                options.separator(),
                options.value("--quotes").map("on"::equals),
                options.has("--backslash-escapes"),
                options.has("--trim"),
                options.value("--lines").map(text -> FileLineRange.parse(text).orElseThrow()),
                options.has("--short-rows"),
                options.constant("--null", ReadSettings.NullRule.class),
                options.has("--line-ends"));
    }

    public static WriteSettings writingCsv(String... words) {
        TestOptions options = new TestOptions(words);
        return new WriteSettings(
                RowFormat.CSV,
                options.value("--key"),
                options.value("--value"),
                options.separator().orElse(','),
                options.has("--byte-order-mark"));
    }

    private boolean has(String option) {
        return words.contains(option);
    }

    private Optional<String> value(String option) {
        return has(option) ? Optional.of(words.get(words.indexOf(option) + 1)) : Optional.empty();
    }

    private Optional<Character> separator() {
        return value("--separator").map(text -> text.equals("tab") ? '\t' : text.charAt(0));
    }

    private <E extends Enum<E>> Optional<E> constant(String option, Class<E> type) {
        return value(option).map(word -> Enum.valueOf(type, word.toUpperCase(Locale.ROOT)));
    }
}
