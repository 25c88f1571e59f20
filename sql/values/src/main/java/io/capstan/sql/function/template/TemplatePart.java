package io.capstan.sql.function.template;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.Texts;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// A piece of a template: a field such as `YYYY`, or literal text if `field` is empty.
///
/// @param field the name in upper case
/// @param text the spelling, which decides the letter case of words
/// @param unpadded whether the prefix `FM` or `TM` was given
/// @param ordinal the suffix `TH` or `th`, or nothing
/// @param quoted whether literal text stands in double quotes
record TemplatePart(String field, String text, boolean unpadded, String ordinal, boolean quoted) {
    /// A longer template is refused with 54000.
    private static final int MAX_LENGTH = 10_000;

    private static final Pattern DATE_TIME =
            syntax(
                    "(?:FM|fm|TM|tm)*+",
                    "HH24|HH12|HH|MI|SSSSS?|SS|MS|US|FF[1-6]|FX|[AP]M|[AP][.]M[.]|AD|BC|A[.]D[.]|B[.]C[.]"
                            + "|Y,YYY|Y{1,4}|IDDD|ID|IW|IY{0,3}|MONTH|Month|MON|Mon|MM|DAY|Day|DY|Dy|D{1,3}"
                            + "|WW?|CC|J|Q|RM|TZ[HM]?|OF",
                    "TH|th|SP|");
    private static final Pattern NUMBER = syntax("", "FM|MI|PL|PR|SG|RN|TH|EEEE|[09.,DGLSVBC]", "");

    static List<TemplatePart> ofDateTime(String template) {
        return split(DATE_TIME, template);
    }

    static List<TemplatePart> ofNumber(String template) {
        return split(NUMBER, template);
    }

    SqlException unsupported() {
        return SqlException.unsupported("template field \"" + text + "\" in this function");
    }

    /// Gives a word the letter case in which the field is spelled.
    String inCase(String word) {
        if (text.equals(field)) return Texts.upper(word);
        return Character.isLowerCase(text.charAt(0)) ? Texts.lower(word) : word;
    }

    private static Pattern syntax(String prefix, String fields, String suffix) {
        return Pattern.compile(
                "(?<prefix>"
                        + prefix
                        + ")(?<field>"
                        + fields
                        + "|"
                        + Texts.lower(fields)
                        + ")(?<suffix>"
                        + suffix
                        + ")"
                        + "|\"(?<quoted>(?:[^\"\\\\]|\\\\.)*+)\"?|\\\\\"|.",
                Pattern.DOTALL);
    }

    private static List<TemplatePart> split(Pattern syntax, String template) {
        if (template.length() > MAX_LENGTH)
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "template is longer than " + MAX_LENGTH + " characters");
        return syntax.matcher(template).results().map(TemplatePart::of).toList();
    }

    private static TemplatePart of(MatchResult match) {
        String field = match.group("field");
        if (field != null)
            return new TemplatePart(
                    Texts.upper(field),
                    field,
                    !match.group("prefix").isEmpty(),
                    match.group("suffix").replace("SP", ""),
                    false);
        String literal = Objects.requireNonNullElse(match.group("quoted"), match.group());
        return new TemplatePart(
                "",
                literal.contains("\\") ? literal.replaceAll("\\\\(.)", "$1") : literal,
                false,
                "",
                match.group("quoted") != null);
    }
}
