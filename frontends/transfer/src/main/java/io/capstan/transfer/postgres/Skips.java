package io.capstan.transfer.postgres;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/// The objects that stay behind, by their names in the report. `*` stands for any text.
record Skips(List<String> patterns) {
    private static final String PARTITIONS =
            """
            WITH names AS (SELECT c.oid, relispartition, nspname || '.' || relname AS name FROM pg_class c
                             JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p', 'f'))
            SELECT ancestor.name, part.name FROM names part, pg_partition_ancestors(part.oid), names ancestor
             WHERE part.relispartition AND ancestor.oid = relid
            """;

    /// The option as it is typed in a shell.
    static String option(String name) {
        return "--skip "
                + (name.matches("[\\w.]+") ? name : "'" + name.replace("'", "'\\''") + "'");
    }

    boolean contains(String name) {
        return patterns.stream().anyMatch(pattern -> matches(pattern, name));
    }

    private static boolean matches(String pattern, String name) {
        return pattern.contains("*")
                ? name.matches(Pattern.quote(pattern).replace("*", "\\E.*\\Q"))
                : name.equals(pattern);
    }

    List<String> matchingNoneOf(Collection<String> names) {
        return patterns.stream()
                .filter(pattern -> names.stream().noneMatch(name -> matches(pattern, name)))
                .toList();
    }

    Skips without(Skips others) {
        return new Skips(
                patterns.stream().filter(pattern -> !others.patterns.contains(pattern)).toList());
    }

    /// Adds the partitions of the tables that stay behind.
    Skips withPartitions(Session source) {
        List<String> all = new ArrayList<>(patterns);
        for (Session.Row row : source.query(PARTITIONS))
            if (contains(row.text(0)) && !contains(row.text(1))) all.add(row.text(1));
        return new Skips(all);
    }

    /// A comment follows its object, and shares its fate.
    List<Step> remaining(List<Step> steps, Report report) {
        List<Step> remaining = new ArrayList<>();
        boolean isObjectSkipped = false;
        for (Step step : steps) {
            boolean isNamed = contains(step.name());
            if (!step.isComment()) isObjectSkipped = isNamed;
            if (isNamed) report.staysBehind(step.label());
            else if (!isObjectSkipped) remaining.add(step);
        }
        return remaining;
    }
}
