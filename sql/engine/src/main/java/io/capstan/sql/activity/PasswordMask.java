package io.capstan.sql.activity;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Cuts the text of a statement before a password, for all who see it but its author.
///
/// It does not parse, because the text may be invalid or incomplete, or build a statement from
/// strings.
public final class PasswordMask {
    private static final Pattern VERB = Pattern.compile("(?i)\\b(?:create|alter)\\b");
    private static final Pattern ROLE = Pattern.compile("(?i)\\b(?:role|user|group)\\b");
    private static final Pattern KEYWORD = Pattern.compile("(?i)\\bpassword\\b");
    private static final Pattern STRING = Pattern.compile("'|\\$(?!\\d)");

    /// As in `set_password(` and `password = '`.
    private static final Pattern NAME_BEFORE_VALUE =
            Pattern.compile(
                    "(?i)(?:password\\w{0,63}+\"?|\\bcrypt)(?=\\s*+(?:\\(|(?::?=>?|to)?\\s*+e?'))");

    private PasswordMask() {}

    public static String apply(String text) {
        return apply(text, "<hidden>");
    }

    public static String apply(String text, String mark) {
        int shown = endOf(KEYWORD, text, endOf(ROLE, text, endOf(VERB, text, 0)));
        Matcher string = STRING.matcher(text);
        // A block can have the password in a variable, before the statement that uses it.
        if (shown < text.length() && string.find()) shown = Math.min(shown, string.start());
        shown = Math.min(shown, endOf(NAME_BEFORE_VALUE, text, 0));
        return shown == text.length()
                ? text
                : text.substring(0, shown).stripTrailing() + " " + mark;
    }

    private static int endOf(Pattern pattern, String text, int from) {
        Matcher matcher = pattern.matcher(text);
        return matcher.find(from) ? matcher.end() : text.length();
    }
}
