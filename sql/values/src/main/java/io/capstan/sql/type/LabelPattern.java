package io.capstan.sql.type;

import java.util.Optional;
import java.util.stream.Stream;

/// A word of a [PathPattern] or [LabelQuery].
///
/// @param byWords `%`: each part between underscores must match some such part of the label
/// @param ignoresCase `@`
/// @param isPrefix `*`
record LabelPattern(String word, boolean byWords, boolean ignoresCase, boolean isPrefix) {
    static LabelPattern read(TextCursor in) {
        String word = LabelPath.label(in);
        String flags = in.takeWhile(next -> next == '%' || next == '@' || next == '*');
        return new LabelPattern(
                word, flags.contains("%"), flags.contains("@"), flags.contains("*"));
    }

    /// The only label that matches, if there is just one.
    Optional<String> exactLabel() {
        return byWords || ignoresCase || isPrefix ? Optional.empty() : Optional.of(word);
    }

    boolean matches(String label) {
        return byWords
                ? words(word)
                        .allMatch(wanted -> words(label).anyMatch(found -> fits(wanted, found)))
                : fits(word, label);
    }

    private boolean fits(String wanted, String found) {
        return (isPrefix || wanted.length() == found.length())
                && found.regionMatches(ignoresCase, 0, wanted, 0, wanted.length());
    }

    private static Stream<String> words(String label) {
        return Stream.of(label.split("_", -1)).filter(each -> !each.isEmpty());
    }

    @Override
    public String toString() {
        return word + (byWords ? "%" : "") + (ignoresCase ? "@" : "") + (isPrefix ? "*" : "");
    }
}
