package io.capstan.node.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.Loops;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.node.actor.Stripes;
import io.capstan.node.actor.TicketSequence;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class ReaderJobsTest {
    private final ReaderJobs jobs =
            new ReaderJobs((_, _) -> {}, new Stripes(Loops.ONE, new TicketSequence()));

    private record Read(int maxExamined, boolean waitsForDisk) implements Readers.Job {
        @Override
        public Result run(RowProgramRunner programs, int maxRows, LongSupplier nanos) {
            return Result.WRITTEN;
        }
    }

    private long waitedAt(long nanos) {
        jobs.run(new CurrentTime(nanos, TimeInterval.around(0, 0), HybridTime.ZERO));
        return jobs.diskWaitNanos(nanos);
    }

    @Test
    void theWaitForTheDiskCountsFromItsLastAnswer() {
        jobs.start(new Read(1, true), _ -> {});
        jobs.start(new Read(1, true), _ -> {});
        jobs.start(new Read(1, false), _ -> {});
        assertThat(waitedAt(10)).isZero();
        assertThat(waitedAt(30)).isEqualTo(20);
        jobs.finished(1, Result.WRITTEN);
        assertThat(waitedAt(40)).isZero();
        jobs.finished(2, Result.WRITTEN);
        assertThat(waitedAt(50) + waitedAt(90)).isZero();
    }
}
