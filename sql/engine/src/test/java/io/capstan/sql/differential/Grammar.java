package io.capstan.sql.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.capstan.core.random.Randomness;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Generates statements from the rules in the `.grammar` files. A rule is its name and a colon,
/// with one alternative on each indented line below. Within an alternative:
///
/// ```
/// 3* ...      three times as likely
/// <name>      another rule; deep within a statement, always its first alternative
/// <=name>     the text that this rule has given last
/// `a;b;c`     one of these
/// \           at the end: the alternative continues on the next line
/// ```
final class Grammar {
    private static final int MAX_DEPTH = 6;
    private static final Pattern WEIGHTED = Pattern.compile("(?:(\\d+)\\* )?(.*)");
    private static final Pattern PLACEHOLDER = Pattern.compile("<(=?[a-z_][a-z_0-9]*)>|`([^`]*)`");

    private final Map<String, List<String>> rules = new TreeMap<>();
    private final Map<String, String> lastTexts = new TreeMap<>();
    private final Randomness random;

    Grammar(long seed) throws IOException {
        this(seed, List.of("values", "queries", "changes", "errors"));
        rules.put("call", CallRules.alternatives());
    }

    Grammar(long seed, List<String> files) throws IOException {
        random = new Randomness(seed);
        for (String file : files) read(file + ".grammar");
    }

    /// The lines of a resource, without comments and blank lines.
    static List<String> lines(String resource) throws IOException {
        try (var in = requireNonNull(Grammar.class.getResourceAsStream(resource), resource)) {
            return new String(in.readAllBytes(), UTF_8)
                    .replaceAll("\\\\\n *", "")
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("--"))
                    .toList();
        }
    }

    String generate(String rule) {
        return expand("<" + rule + ">", 0);
    }

    /// One text for each alternative of the rule, in order.
    List<String> generateEach(String rule) {
        return alternatives(rule).stream().map(alternative -> expand(alternative, 1)).toList();
    }

    private String expand(String text, int depth) {
        return PLACEHOLDER
                .matcher(text)
                .replaceAll(placeholder -> Matcher.quoteReplacement(choose(placeholder, depth)));
    }

    private String choose(MatchResult placeholder, int depth) {
        if (placeholder.group(1) == null)
            return expand(random.pick(List.of(placeholder.group(2).split(";", -1))), depth);
        String rule = placeholder.group(1);
        if (rule.startsWith("=")) return requireNonNull(lastTexts.get(rule.substring(1)), rule);
        List<String> alternatives = alternatives(rule);
        String text =
                expand(
                        depth >= MAX_DEPTH ? alternatives.getFirst() : random.pick(alternatives),
                        depth + 1);
        lastTexts.put(rule, text);
        return text;
    }

    private List<String> alternatives(String rule) {
        return requireNonNull(rules.get(rule), rule);
    }

    private void read(String resource) throws IOException {
        List<String> alternatives = new ArrayList<>();
        for (String line : lines(resource)) {
            Matcher weighted = WEIGHTED.matcher(line.strip());
            if (!line.startsWith(" "))
                alternatives = rules.computeIfAbsent(line.replace(":", ""), _ -> new ArrayList<>());
            else if (weighted.matches())
                alternatives.addAll(
                        Collections.nCopies(
                                weighted.group(1) == null ? 1 : Integer.parseInt(weighted.group(1)),
                                weighted.group(2)));
        }
    }
}
