package io.capstan.sql.function.pattern;

import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Where a regular expression and its groups matched.
final class RegexMatch {
    /// The characters from `start` up to `end`.
    record Span(int start, int end) {}

    private final String text;
    private final Span whole;
    private final RegexGroups finder;

    /// Most callers need no groups, so they are found at the first use.
    private @Nullable Map<Integer, Span> groups;

    RegexMatch(String text, Span whole, RegexGroups finder) {
        this.text = text;
        this.whole = whole;
        this.finder = finder;
    }

    int start() {
        return whole.start;
    }

    int end() {
        return whole.end;
    }

    RegexMatch withGroups(Map<Integer, Span> known) {
        groups = known;
        return this;
    }

    @Nullable String group(int number) {
        Span span = span(number);
        return span == null ? null : text.substring(span.start, span.end);
    }

    /// As in PostgreSQL, the first group of an expression without groups is the whole match.
    @Nullable Span spanOrWhole(int number) {
        return span(number == 1 && finder.count == 0 ? 0 : number);
    }

    private @Nullable Span span(int number) {
        if (number == 0) return whole;
        if (groups == null) groups = finder.within(whole);
        return groups.get(number);
    }

    /// The texts of all groups, or of the whole match if there are none.
    ArrayValue groups() {
        var texts = new ArrayList<@Nullable Object>();
        long bytes = 0;
        for (int number = finder.count == 0 ? 0 : 1; number <= finder.count; number++) {
            texts.add(group(number));
            bytes += Values.sizeBytes(texts.getLast());
            ValueLimits.checkHeap(bytes);
        }
        return ArrayValue.of(texts);
    }
}
