package io.capstan.sql.search;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads `name = value` pairs with commas or spaces between them, as `ts_headline` takes them and
/// `pg_ts_dict` shows them.
public final class OptionList {
    private static final Pattern OPTION =
            Pattern.compile(
                    """
                    (?:"((?:[^"]|"")*+)"|([^"\\s,][^\\s=]*+))\\s*+=\\s*+\
                    (?:E?'((?:[^']|'')*+)'|"((?:[^"]|"")*+)"|([^'"\\s][^\\s,]*+))[\\s,]*+\
                    """);

    private OptionList() {}

    public static List<Map.Entry<String, String>> parse(String text) {
        var options = new ArrayList<Map.Entry<String, String>>();
        Matcher option = OPTION.matcher(text);
        int at = new Characters(text).skip(0, c -> c == ',' || Characters.isSpace(c));
        for (; at < text.length(); at = option.end()) {
            if (!option.region(at, text.length()).lookingAt())
                throw SqlErrors.of(
                        SqlState.SYNTAX_ERROR, "invalid parameter list format: \"%s\"", text);
            String name =
                    option.group(1) != null
                            ? option.group(1).replace("\"\"", "\"")
                            : option.group(2);
            options.add(Map.entry(name, value(option)));
        }
        return options;
    }

    private static String value(Matcher option) {
        if (option.group(3) != null)
            return option.group(3).replace("''", "'").replace("\\\\", "\\");
        return option.group(4) != null ? option.group(4).replace("\"\"", "\"") : option.group(5);
    }
}
