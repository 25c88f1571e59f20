package io.capstan.sql.function.pattern;

import io.capstan.sql.type.TypeContext;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds a regular expression in a text. Of the matches that start first, the longest or the
/// shortest wins, as the expression prefers.
final class RegexSearch {
    private final String text;
    private final boolean longest;
    private final RegexRun run;
    private final RegexGroups groups;
    private final @Nullable BackReferences references;

    RegexSearch(String pattern, RegexFlags flags, String text, TypeContext context) {
        var parser = new RegexParser(pattern, flags);
        RegexNode root = parser.parse();
        this.text = text;
        this.longest = root.prefersLongest().orElse(true);
        this.run = new RegexRun(new Automaton(root, false), text, context);
        this.groups = new RegexGroups(root, parser.groupCount(), text, context);
        this.references =
                parser.hasBackReferences() ? new BackReferences(root, text, groups, context) : null;
    }

    /// The matches that do not overlap, found as they are asked for.
    Stream<RegexMatch> matches(int from) {
        return Stream.iterate(
                        find(from), Optional::isPresent, last -> findAfter(last.orElseThrow()))
                .map(Optional::orElseThrow);
    }

    private Optional<RegexMatch> find(int from) {
        return references != null
                ? references.find(run, from)
                : run.find(from, longest).map(span -> new RegexMatch(text, span, groups));
    }

    private Optional<RegexMatch> findAfter(RegexMatch last) {
        if (last.start() < last.end()) return find(last.end());
        return last.end() == text.length()
                ? Optional.empty()
                : find(text.offsetByCodePoints(last.end(), 1));
    }
}
