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

    @Nullable String group(int number) {
        if (number == 0) return text.substring(whole.start, whole.end);
        if (groups == null) groups = finder.within(whole);
        Span span = groups.get(number);
        return span == null ? null : text.substring(span.start, span.end);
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
