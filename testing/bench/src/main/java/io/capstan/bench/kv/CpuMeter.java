package io.capstan.bench.kv;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/// The processor time used so far, in seconds; empty if unavailable.
@FunctionalInterface
public interface CpuMeter {
    double NANOS = 1e9;

    OptionalDouble seconds();

    /// This process, including its compiler and garbage collector threads.
    static CpuMeter ofThisProcess() {
        var system =
                ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class);
        return () -> OptionalDouble.of(system.getProcessCpuTime() / NANOS);
    }

    /// The sum over all of these processes; empty once one of them has ended.
    static CpuMeter of(List<ProcessHandle> processes) {
        return () -> {
            double sum = 0;
            for (ProcessHandle process : processes) {
                Optional<Duration> used = process.info().totalCpuDuration();
                if (used.isEmpty()) return OptionalDouble.empty();
                sum += used.get().toNanos() / NANOS;
            }
            return OptionalDouble.of(sum);
        };
    }
}
