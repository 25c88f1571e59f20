package io.capstan.acceptance.counts;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.acceptance.counts.CountedNode.Measurement;
import io.capstan.acceptance.counts.CountedOperations.Operation;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.ProcessTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Compares the work of each operation with the record in `testing/design/counts.md`.
@ProcessTest
@EnabledOnOs(OS.LINUX)
class CountsIT {
    private static final Path PAGE = RepositoryRoot.path().resolve("testing/design/counts.md");
    private static final Path REPORTS = Path.of("target", "counts");

    /// A change of the code shows in every round, and a burst of other work does not.
    private static final int MAX_ROUNDS = 3;

    /// The page ends with this head, and the rows of the record.
    private static final String HEAD =
            """
            | operation | bytecodes | allocated bytes | changes of thread |
            | --- | ---: | ---: | ---: |
            """;

    @Test
    void everyOperationDoesTheRecordedWork(ProcessCluster cluster) throws IOException {
        String page = Files.readString(PAGE);
        int head = page.indexOf(HEAD);
        boolean renews = Boolean.getBoolean("capstan.counts.record");
        Map<String, Counts> recorded = parse(renews ? "" : page.substring(head + HEAD.length()));
        var node = new CountedNode(cluster);
        List<Operation> operations = CountedOperations.prepare(cluster, node.node());
        for (Operation operation : operations)
            if (operation.isLarge()) recorded.remove(operation.name());
        Map<String, Counts> counted = count(node, operations, recorded);
        Files.writeString(REPORTS.resolve("table.md"), table(counted));
        if (renews) {
            Files.writeString(PAGE, page.substring(0, head) + table(counted));
            return;
        }

        for (Operation operation : operations)
            if (operation.isLarge()) counted.remove(operation.name());
        assertThat(differences(counted, recorded))
                .as("counts that differ from their record; `./check counts --record` renews it")
                .isEmpty();
    }

    private static Map<String, Counts> count(
            CountedNode node, List<Operation> operations, Map<String, Counts> recorded)
            throws IOException {
        node.runThreadsInTurns();
        Files.createDirectories(REPORTS);
        Map<String, Counts> counted = new LinkedHashMap<>();
        for (Operation operation : operations) {
            Measurement measured = measure(node, operation, recorded.get(operation.name()));
            counted.put(operation.name(), measured.counts());
            Files.write(
                    REPORTS.resolve(operation.name().replaceAll("\\W+", "-") + ".txt"),
                    largestFirst(measured.bytecodesByMethod()));
        }
        return counted;
    }

    private static Measurement measure(
            CountedNode node, Operation operation, @Nullable Counts recorded) throws IOException {
        for (int round = 0; ; round++) {
            Measurement measured = node.measure(operation.run(), operation.runs(), round);
            if (recorded == null
                    || measured.counts().agreeWith(recorded)
                    || round + 1 == MAX_ROUNDS) return measured;
        }
    }

    private static List<String> largestFirst(Map<String, Double> bytecodes) {
        return bytecodes.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .map(one -> String.format(Locale.ROOT, "%9.1f %s", one.getValue(), one.getKey()))
                .toList();
    }

    private static List<String> differences(
            Map<String, Counts> counted, Map<String, Counts> recorded) {
        List<String> found = new ArrayList<>();
        counted.forEach((name, now) -> {
            Counts before = recorded.get(name);
            if (before == null) found.add(name + " has no record");
            else if (!now.agreeWith(before))
                found.add(name + " has " + now.toCells() + " instead of " + before.toCells());
        });
        return found;
    }

    private static String table(Map<String, Counts> counted) {
        var table = new StringBuilder(HEAD);
        counted.forEach(
                (name, counts) -> table.append("| " + name + " | " + counts.toCells() + " |\n"));
        return table.toString();
    }

    private static Map<String, Counts> parse(String rows) {
        Map<String, Counts> recorded = new LinkedHashMap<>();
        rows.lines()
                .map(row -> row.split("\\|", 3))
                .forEach(cells -> recorded.put(cells[1].strip(), Counts.fromCells(cells[2])));
        return recorded;
    }
}
