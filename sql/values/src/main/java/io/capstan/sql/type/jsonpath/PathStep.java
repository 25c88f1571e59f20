package io.capstan.sql.type.jsonpath;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An accessor, a filter or a method in a [PathNode.Chain].
public sealed interface PathStep {
    /// `.name`.
    record Member(String name) implements PathStep {}

    /// `.*`.
    record AllMembers() implements PathStep {}

    /// `[*]`.
    record AllElements() implements PathStep {}

    /// `[1, 3 to last]`.
    record Elements(List<Subscript> subscripts) implements PathStep {}

    /// One position, or a range of them.
    record Subscript(PathNode from, @Nullable PathNode to) {}

    /// `.**{first to last}`.
    record Descendants(int first, int last) implements PathStep {
        /// The level `last`.
        public static final int DEEPEST = Integer.MAX_VALUE;
    }

    /// `? (condition)`.
    record Filter(PathNode.Condition condition) implements PathStep {}

    /// `.datetime("template")`.
    record DateTime(@Nullable String template) implements PathStep {}

    /// The methods without an argument.
    enum Method implements PathStep {
        TYPE,
        SIZE,
        ABS,
        FLOOR,
        CEILING,
        DOUBLE,
        KEYVALUE;

        public String call() {
            return "." + name().toLowerCase(Locale.ROOT) + "()";
        }
    }
}
