package io.capstan.postgres;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the start-up parameter `options`, which libpq fills from `PGOPTIONS`: any number of `-c
/// name=value` and `--name=value`. A backslash protects the character after it.
final class StartupOptions {
    private static final Pattern WORD = Pattern.compile("(?:\\\\.|\\S)++");
    private static final Pattern SETTING = Pattern.compile("-[c-]([^=]+)=(.*)");

    private StartupOptions() {}

    static Map<String, String> parse(String options) {
        Map<String, String> settings = new LinkedHashMap<>();
        Matcher words = WORD.matcher(options);
        while (words.find()) {
            String option = words.group();
            if (option.equals("-c") && words.find()) option += words.group();
            Matcher setting = SETTING.matcher(option.replaceAll("\\\\(.)", "$1"));
            if (!setting.matches())
                throw new SqlException(SqlState.SYNTAX_ERROR, "invalid startup option: " + option)
                        .withHint("Write -c name=value.");
            settings.put(setting.group(1).replace('-', '_'), setting.group(2));
        }
        return settings;
    }
}
