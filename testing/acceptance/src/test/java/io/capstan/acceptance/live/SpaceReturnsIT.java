package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.Folders;
import io.capstan.acceptance.process.SqlSession;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// An idle node frees the space of rows that are gone.
final class SpaceReturnsIT extends LiveFixture {
    @BeforeAll
    void storeTwoTablesOf20Megabytes() {
        found(1);
        try (SqlSession session = n1.sql().open()) {
            for (String table : List.of("truncated", "dropped")) {
                session.run("create table " + table + " (body text)");
                session.copyIn("copy " + table + " from stdin", 200, n -> Rows.noise(n, 100_000));
            }
        }
        n1.succeeds("table alter sql.capstan --version-age 1s");
        createTable("flushes_the_store", "--replicas 1");
        letPass(5000);
        assertThat(storeMebibytes()).isGreaterThanOrEqualTo(38);
    }

    private long storeMebibytes() {
        return Folders.mebibytes(n1.data().resolve("store"));
    }

    @Step(1)
    void aTruncatedTableFreesItsSpace() {
        n1.sql("truncate truncated");
        within(90, () -> assertThat(storeMebibytes()).isLessThan(30));
    }

    @Step(2)
    void aDroppedTableDoesSoAlthoughTheNodeIsKilledBeforeItsCleanerRuns() {
        n1.sql("drop table dropped");
        crashAndRestart(n1);
        within(90, () -> assertThat(storeMebibytes()).isLessThan(10));
    }
}
