package io.capstan.server.port.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class BackgroundPrioritiesTest {
    private static final int POLICY_FIELD = 41;

    private record Scheduling(int policy, int nice) {}

    @Test
    void onlyTheThreadsOfTheStoreAreLowered() throws Exception {
        Scheduling usual = ofThisThread();
        assertThat(afterLowering("another-thread")).isEqualTo(usual);
        assertThat(afterLowering(BackgroundPriorities.BUFFER_THREAD))
                .isEqualTo(
                        new Scheduling(
                                BackgroundPriorities.SCHED_BATCH,
                                Math.min(19, usual.nice() + BackgroundPriorities.ADDED_NICE)));
        assertThat(afterLowering("rocksdb:low").policy())
                .isEqualTo(BackgroundPriorities.SCHED_BATCH);
    }

    private static Scheduling afterLowering(String threadName)
            throws InterruptedException, ExecutionException {
        FutureTask<Scheduling> task =
                new FutureTask<>(() -> {
                    BackgroundPriorities.lower();
                    return ofThisThread();
                });
        Thread.ofPlatform().name(threadName).start(task);
        return task.get();
    }

    private static Scheduling ofThisThread() throws IOException {
        Path thread = Path.of("/proc/thread-self");
        return new Scheduling(
                BackgroundPriorities.statField(thread, POLICY_FIELD),
                BackgroundPriorities.statField(thread, BackgroundPriorities.NICE_FIELD));
    }
}
