package io.capstan.sql.function.pattern;

import io.capstan.sql.type.TypeContext;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds a regular expression in a text. Of the matches that start first, the longest or the
/// shortest wins, as the expression prefers.
final class RegexSearch {
    private final String text;
    private final boolean longest;
    private final RegexRun run;
    private final RegexGroups groups;

    RegexSearch(String pattern, RegexFlags flags, String text, TypeContext context) {
        var parser = new RegexParser(pattern, flags);
        RegexNode root = parser.parse();
        this.text = text;
        this.longest = root.prefersLongest().orElse(true);
        this.run = new RegexRun(new Automaton(root, false), text, context);
        this.groups = new RegexGroups(root, parser.groupCount(), text, context);
    }

    /// The matches that do not overlap, found as they are asked for.
    Stream<RegexMatch> matches(int from) {
        return Stream.iterate(
                        run.find(from, longest),
                        Optional::isPresent,
                        last -> findAfter(last.orElseThrow()))
                .map(span -> new RegexMatch(text, span.orElseThrow(), groups));
    }

    private Optional<RegexMatch.Span> findAfter(RegexMatch.Span last) {
        if (last.start() < last.end()) return run.find(last.end(), longest);
        return last.end() == text.length()
                ? Optional.empty()
                : run.find(text.offsetByCodePoints(last.end(), 1), longest);
    }
}
