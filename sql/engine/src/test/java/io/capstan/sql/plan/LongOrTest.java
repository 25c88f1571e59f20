package io.capstan.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The hash table of a long OR only saves time, so a statement must not fail for it.
class LongOrTest {
    @Test
    void keysThatDoNotFitIntoMemoryAreTestedOneByOne() {
        var db = new TestDatabase();
        db.execute("set capstan.statement_memory = '1MB'");
        String keys =
                IntStream.range(0, 7_000)
                        .mapToObj(i -> "a = " + i + " and b = " + i)
                        .collect(Collectors.joining(" or "));
        assertThat(
                        db.rows(
                                "select count(*) from generate_series(0, 8000, 1000) a, generate_series(0, 8000, 2000) b where "
                                        + keys))
                .containsExactly("4");
    }
}
