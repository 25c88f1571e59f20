package io.capstan.sql.replication;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the words of a replication command. They are not SQL's: `16/B374D848` is one word.
final class CommandWords {
    private static final Pattern WORD =
            Pattern.compile(
                    "\\s*+(\"(?:[^\"]++|\"\")*+\"|'(?:[^']++|'')*+'|[(),;]|[^\\s(),;\"']++)");

    private static final Pattern POSITION =
            Pattern.compile("([0-7]?\\p{XDigit}{1,7})/(\\p{XDigit}{1,8})");

    private final String text;
    private final Matcher matcher;

    /// The next word as it is written; empty at the end.
    private String word = "";

    CommandWords(String text) {
        this.text = text;
        matcher = WORD.matcher(text);
        read(0);
    }

    /// A list such as `first, "Second"`.
    static List<String> names(String list) {
        var words = new CommandWords(list);
        List<String> names = new ArrayList<>();
        do names.add(words.name());
        while (words.accept(","));
        words.expectEnd();
        return List.copyOf(names);
    }

    private void read(int from) {
        word =
                matcher.region(from, text.length()).lookingAt()
                        ? matcher.group(1)
                        : text.substring(from).strip();
    }

    private String take() {
        String taken = word;
        if (!matcher.hasMatch()) throw unexpected();
        read(matcher.end());
        return taken;
    }

    boolean accept(String keyword) {
        if (!word.equalsIgnoreCase(keyword)) return false;
        var _ = take();
        return true;
    }

    void expect(String keyword) {
        if (!accept(keyword)) throw unexpected();
    }

    void expectEnd() {
        var _ = accept(";");
        if (!word.isEmpty()) throw unexpected();
    }

    String name() {
        if (word.matches("(?s)[(),;'].*")) throw unexpected();
        return word.startsWith("\"") ? unquote(take()) : take().toLowerCase(Locale.ROOT);
    }

    long position() {
        Matcher parts = POSITION.matcher(word);
        if (!parts.matches()) throw unexpected();
        var _ = take();
        return Long.parseLong(parts.group(1), 16) << Integer.SIZE
                | Long.parseLong(parts.group(2), 16);
    }

    /// `(name 'value', name, …)`, if that follows. A missing value is the empty text.
    Map<String, String> options() {
        Map<String, String> options = new LinkedHashMap<>();
        if (!accept("(")) return options;
        do {
            String name = name();
            String value =
                    word.equals(",") || word.equals(")")
                            ? ""
                            : word.startsWith("'") ? unquote(take()) : name();
            if (options.put(name, value) != null)
                throw new SqlException(SqlState.SYNTAX_ERROR, "conflicting or redundant options");
        } while (accept(","));
        expect(")");
        return options;
    }

    private static String unquote(String quoted) {
        String quote = quoted.substring(0, 1);
        return quoted.substring(1, quoted.length() - 1).replace(quote + quote, quote);
    }

    private SqlException unexpected() {
        return word.isEmpty()
                ? new SqlException(SqlState.SYNTAX_ERROR, "syntax error at end of input")
                : SqlErrors.of(SqlState.SYNTAX_ERROR, "syntax error at or near \"%s\"", word);
    }
}
