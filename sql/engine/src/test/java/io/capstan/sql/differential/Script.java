package io.capstan.sql.differential;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A file of statements for both databases. A statement ends with a semicolon at the end of a line,
/// outside dollar quotes and `BEGIN ATOMIC`. With `-- ordered` after it, the order of rows counts.
final class Script {
    private static final Pattern DOLLAR_QUOTES =
            Pattern.compile("(\\$[a-z_]*\\$).*?\\1", Pattern.DOTALL);
    private static final Pattern ATOMIC_BODY = Pattern.compile("(?si)BEGIN ATOMIC.*?\\bEND;");
    private static final Pattern OPEN = Pattern.compile("(?i)\\$[a-z_]*\\$|BEGIN ATOMIC");
    private static final Pattern END = Pattern.compile(";( *--[^\\n']*)?$");

    /// What both answered to one statement. Of errors, the SQLSTATEs must agree.
    record Step(String sql, Answer postgres, Answer capstan) {
        boolean agrees() {
            if (postgres instanceof Answer.Failure a && capstan instanceof Answer.Failure b)
                return a.state().equals(b.state());
            return postgres.equals(capstan);
        }

        @Override
        public String toString() {
            return sql + "\n  PostgreSQL: " + postgres + "\n  Capstan:    " + capstan;
        }
    }

    private Script() {}

    static List<Path> all() throws IOException, URISyntaxException {
        Path folder = Path.of(requireNonNull(Script.class.getResource("scripts")).toURI());
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    static List<Step> run(
            List<String> lines, Differences.Server postgres, Differences.Server capstan)
            throws IOException {
        var steps = new ArrayList<Step>();
        for (String sql : statements(lines)) {
            UnaryOperator<Answer> order =
                    sql.endsWith("-- ordered") ? answer -> answer : Answer::sorted;
            steps.add(new Step(sql, order.apply(postgres.run(sql)), order.apply(capstan.run(sql))));
        }
        return steps;
    }

    private static List<String> statements(List<String> lines) {
        var statements = new ArrayList<String>();
        var pending = new ArrayList<String>();
        for (String line : lines) {
            if (pending.isEmpty() && (line.isBlank() || line.startsWith("--"))) continue;
            pending.add(line.stripTrailing());
            String text = String.join("\n", pending);
            if (!isComplete(text)) continue;
            statements.add(text);
            pending.clear();
        }
        if (!pending.isEmpty()) throw new AssertionError("no end of: " + pending.getFirst());
        return statements;
    }

    private static boolean isComplete(String text) {
        String unquoted = DOLLAR_QUOTES.matcher(text).replaceAll("");
        return END.matcher(text).find()
                && !OPEN.matcher(ATOMIC_BODY.matcher(unquoted).replaceAll("")).find();
    }
}
