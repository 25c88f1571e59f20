package io.capstan.sql.function.pattern;

import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Where a regular expression and its groups matched.
final class RegexMatch {
    private final String text;

    /// The start and the end of each group, or -1.
    private final int[] marks;

    RegexMatch(String text, int[] marks) {
        this.text = text;
        this.marks = marks;
    }

    int start() {
        return marks[0];
    }

    int end() {
        return marks[1];
    }

    @Nullable String group(int number) {
        return number >= marks.length / 2 || marks[2 * number] < 0
                ? null
                : text.substring(marks[2 * number], marks[2 * number + 1]);
    }

    /// The texts of all groups, or of the whole match if there are none.
    ArrayValue groups() {
        var groups = new ArrayList<@Nullable Object>();
        long bytes = 0;
        for (int number = marks.length == 2 ? 0 : 1; number < marks.length / 2; number++) {
            groups.add(group(number));
            bytes += Values.sizeBytes(groups.getLast());
            ValueLimits.checkHeap(bytes);
        }
        return ArrayValue.of(groups);
    }
}
