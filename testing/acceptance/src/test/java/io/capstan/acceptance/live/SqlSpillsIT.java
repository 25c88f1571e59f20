package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.Folders;
import io.capstan.acceptance.process.SqlSession;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;

/// A node with a heap of 1 GiB sorts, groups and joins 2 GB of rows. The test prints how much
/// longer that takes than a tenth of them, which should be at most 15 times.
final class SqlSpillsIT extends LiveFixture {
    private static final int ROWS = scaled(100_000, 2_000_000);

    // Each of these counts the rows of MANY.
    private static final String SORT =
            "select count(*) from (select n, pad, row_number() over (order by n) r from MANY t) s where r = n and length(pad) = 1000";
    private static final String GROUP =
            "select count(*) from (select pad, sum(n) s from MANY t group by pad) g where ltrim(right(pad, 9), '.') = s::text";
    private static final String JOIN =
            "select count(*) from MANY a join MANY b on a.n = b.n where a.pad >= b.pad";

    @BeforeAll
    void startANode() {
        n1.useJvmOptions("-Xmx1g");
        found(1);
    }

    /// The rows have each number once, out of order, and 1,000 bytes.
    private static String over(int rows, String query) {
        String number = "(g::bigint * 7919 % " + rows + " + 1)";
        return query.replace(
                "MANY",
                "(select %1$s n, lpad(%1$s::text, 1000, '.') pad from generate_series(1, %2$d) g offset 0)"
                        .formatted(number, rows));
    }

    private long millisToCount(int rows, String query) {
        return millisOf(() -> assertThat(n1.sql().number(over(rows, query))).isEqualTo(rows));
    }

    private Stream<String> openTemporaryFiles() {
        return ProcessUsage.of(n1).openFiles().stream()
                .filter(Pattern.compile("sql-.*\\.tmp").asPredicate());
    }

    @Step(1)
    void theResultsAreRightAndNoFileStaysOpen() {
        for (String query : List.of(SORT, GROUP, JOIN)) {
            millisToCount(ROWS / 10, query); // for the compiler
            System.out.printf(
                    "a tenth in %d ms, all in %d ms: %s%n",
                    millisToCount(ROWS / 10, query), millisToCount(ROWS, query), query);
        }
        assertThat(openTemporaryFiles()).isEmpty();
    }

    @Step(2)
    void aKilledNodeLeavesNoTemporaryFile() {
        var _ = inBackground(() -> n1.sql().run(over(2_000_000, SORT)));
        within(60, () -> assertThat(openTemporaryFiles()).isNotEmpty());
        kill(n1);
        assertThat(Folders.walk(n1.data())).noneMatch(file -> file.toString().endsWith(".tmp"));
    }

    @Step(3)
    void aFullDiskFailsOnlyTheStatement() {
        eraseCluster();
        n1.useDisk(600);
        found(1);
        SqlSession session = n1.sql().open();
        session.fails("create table t (n int)", over(1_000_000, SORT)).startsWith("53100");
        assertThat(session.run("insert into t values (7) returning n")).isEqualTo("7");
        assertThat(session.run(over(100_000, SORT))).isEqualTo("100000");
    }
}
