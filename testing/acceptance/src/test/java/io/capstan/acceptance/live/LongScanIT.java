package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.SqlSession;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;

/// Long scans run on reader threads. The test prints the latency of point reads beside them.
final class LongScanIT extends LiveFixture {
    private static final int ROWS = 500_000;
    private static final String SCAN = "select count(*) from t where n < 5";

    private ProcessUsage usage;

    @BeforeAll
    void loadRows() {
        found(1);
        usage = ProcessUsage.of(n1);
        n1.sql()
                .run(
                        "create table t (id int primary key, n int); insert into t select g, g % 10 from generate_series(1, "
                                + ROWS
                                + ") g");
        // The event loop has work until the staged rows are settled.
        within(300, () -> n1.succeeds("txn list --json").doesNotContain("\"rows\""));
        n1.sql(SCAN);
        readPoints("to warm up");
    }

    private long readerMillis() {
        return usage.processorMillisOfThreads("capstan-reader");
    }

    private void readPoints(String when) {
        SqlSession session = n1.sql().open();
        long[] micros = new long[scaled(200, 2500)];
        for (int i = 0; i < micros.length; i++) {
            long start = System.nanoTime();
            session.prepared("select n from t where id = ?", i * 7919 % ROWS + 1);
            micros[i] = (System.nanoTime() - start) / 1000;
            letPass(2);
        }
        Arrays.sort(micros);
        System.out.printf(
                "point reads %s: median %d µs, 99 %% within %d µs%n",
                when, micros[micros.length / 2], micros[micros.length * 99 / 100]);
    }

    @Step(1)
    void scansTakeLittleTimeOfTheEventLoop() {
        long loop = usage.processorMillisOfThreads("capstan-n1");
        long readers = readerMillis();
        for (int i = 0; i < 5; i++) assertThat(n1.sql().number(SCAN)).isEqualTo(ROWS / 2);
        assertThat(readerMillis() - readers)
                .isGreaterThan(2 * (usage.processorMillisOfThreads("capstan-n1") - loop));
    }

    @Step(2)
    void pointReadsGoOnBesideScans() {
        readPoints("alone");
        for (String mode : List.of("on", "off")) {
            List<Load> scans =
                    Stream.generate(n1.sql().with("options", "-c capstan.pushdown=" + mode)::open)
                            .limit(2)
                            .map(session -> repeat(0, _ -> session.run(SCAN)))
                            .toList();
            readPoints("beside two scans with pushdown " + mode);
            scans.forEach(Load::stop);
        }
    }

    @Step(3)
    void aCancelledProgramStopsItsReaderThreads() {
        var slow =
                inBackground(() ->
                        n1.sql()
                                .fails(
                                        "select count(*) from t where id > 300 and factorial(20000 + n * id % 2) > 0 or id < 0"));
        letPass(2000);
        assertThat(
                        n1.sql(
                                "select pg_cancel_backend(pid) from pg_stat_activity where query like '%factorial%' and pid <> pg_backend_pid()"))
                .containsExactly("t");
        slow.join().contains("canceling statement");
        letPass(5000);
        long before = readerMillis();
        letPass(1000);
        assertThat(readerMillis()).isLessThanOrEqualTo(before + 10);
    }
}
