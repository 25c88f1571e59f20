package io.capstan.bench.hot;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.storage.log.RecoveryReport;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/// Checks that the benchmarks do what they claim to measure. Their figures do not matter here.
class BenchmarksTest {
    @Test
    void concurrentPutsShareReplicationSteps() {
        InMemoryRaftGroup trio = new InMemoryRaftGroup();
        PutGenerator requests = new PutGenerator();
        long begun = trio.inputs();
        trio.submit(requests.request());
        trio.runUntilIdle();
        long alone = trio.inputs() - begun;
        for (int i = 0; i < 64; i++) trio.submit(requests.request());
        trio.runUntilIdle();
        assertThat(trio.applied()).isEqualTo(65);
        assertThat(trio.appliedByAll()).as("followers hear of it with the next entry").isEqualTo(1);
        assertThat(trio.inputs() - begun - alone).isLessThan(64 + 2 * alone);
    }

    @Test
    void appendedBatchesAreRecovered() throws InterruptedException {
        try (BenchLog log = new BenchLog(true)) {
            log.append(64);
            log.append(1);
            RecoveryReport report = log.recover().report();
            assertThat(report.problems()).isEmpty();
            assertThat(report.batches()).isEqualTo(2);
        }
    }

    /// Runs one iteration of each benchmark in this JVM.
    @Test
    @Tag("slow")
    void everyBenchmarkRuns() throws RunnerException {
        Collection<RunResult> results =
                new Runner(
                                new OptionsBuilder()
                                        .include("io\\.capstan\\.bench\\.hot\\.")
                                        .forks(0)
                                        .warmupIterations(0)
                                        .measurementIterations(1)
                                        .measurementTime(TimeValue.milliseconds(50))
                                        .param("mebibytes", "2")
                                        .shouldFailOnError(true)
                                        .verbosity(VerboseMode.SILENT)
                                        .build())
                        .run();
        assertThat(results.stream().map(r -> r.getParams().getBenchmark()).distinct().sorted())
                .containsExactlyElementsOf(
                        List.of(
                                "io.capstan.bench.hot.CodecBench.decodeAppend",
                                "io.capstan.bench.hot.CodecBench.decodeRequest",
                                "io.capstan.bench.hot.CodecBench.encodeAppend",
                                "io.capstan.bench.hot.CodecBench.encodeRequest",
                                "io.capstan.bench.hot.LogAppendBench.append",
                                "io.capstan.bench.hot.RaftStepBench.putAlone",
                                "io.capstan.bench.hot.RaftStepBench.putAmong64",
                                "io.capstan.bench.hot.RecoveryBench.recovery"));
    }
}
