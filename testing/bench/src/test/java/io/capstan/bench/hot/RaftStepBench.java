package io.capstan.bench.hot;

import io.capstan.core.Invariant;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/// The cost of a put in the protocol alone: all steps of the three replicas, from the request to
/// the leader until it has applied the command (followers apply the one before). Measured for a
/// single put, and for one of 64 that arrive in the same turn. Building the request is included.
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class RaftStepBench {
    private static final int TOGETHER = 64;

    private final InMemoryRaftGroup trio = new InMemoryRaftGroup();
    private final PutGenerator requests = new PutGenerator();

    @Benchmark
    public long putAlone() {
        return put(1);
    }

    @Benchmark
    @OperationsPerInvocation(TOGETHER)
    public long putAmong64() {
        return put(TOGETHER);
    }

    private long put(int count) {
        long before = trio.applied();
        for (int i = 0; i < count; i++) trio.submit(requests.request());
        trio.runUntilIdle();
        Invariant.check(trio.applied() == before + count, "not all puts were applied");
        return trio.inputs();
    }
}
