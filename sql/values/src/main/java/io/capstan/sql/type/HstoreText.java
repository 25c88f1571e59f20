package io.capstan.sql.type;

import java.util.StringJoiner;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The text of an [Hstore], such as `"deck"=>"2", "cabin"=>NULL`. Input needs quotes only around
/// spaces and separators.
public final class HstoreText {
    private HstoreText() {}

    public static Hstore parse(String text) {
        var in = new TextCursor("hstore", text);
        var result = new Hstore.Builder();
        while (!in.skipSpaces().atEnd()) {
            String key = in.accept("\"") ? quoted(in) : bare(in, '=');
            in.skipSpaces().expect("=>");
            result.add(key, value(in.skipSpaces()));
            if (!in.skipSpaces().atEnd()) in.expect(",");
        }
        return result.build();
    }

    private static @Nullable String value(TextCursor in) {
        if (in.accept("\"")) return quoted(in);
        String word = bare(in, ',');
        return word.equalsIgnoreCase("null") ? null : word;
    }

    private static String quoted(TextCursor in) {
        String content = unescaped(in, next -> next != '"');
        in.expect("\"");
        return content;
    }

    private static String bare(TextCursor in, char end) {
        String word = unescaped(in, next -> next != end && !Texts.isSpace(next));
        if (word.isEmpty()) throw in.error();
        return word;
    }

    private static String unescaped(TextCursor in, IntPredicate continues) {
        var out = new StringBuilder();
        while (in.accept("\\") || in.at(continues)) out.appendCodePoint(in.next());
        return out.toString();
    }

    public static String format(Hstore hstore) {
        var out = new StringJoiner(", ");
        hstore.pairs()
                .forEach((key, value) ->
                        out.add(quote(key) + "=>" + (value == null ? "NULL" : quote(value))));
        return out.toString();
    }

    private static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
