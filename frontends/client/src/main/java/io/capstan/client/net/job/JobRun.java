package io.capstan.client.net.job;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import java.time.Duration;

/// One run of a [StandingJob]. A former runner may live on until its next [#save].
public interface JobRun {

    /// The job was paused, altered or dropped, another node runs it, or this one stops.
    final class Stopped extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /// A problem that will not pass by itself. The job still tries again.
    final class NeedsDecision extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public NeedsDecision(String message) {
            super(message);
        }
    }

    /// With the last saved checkpoint.
    StandingJob job();

    /// In clear.
    Bytes secret();

    /// If it returns, no later run had begun when it was called. All users can read `problem`.
    void save(StandingJob.Checkpoint checkpoint, JobNote problem);

    default void save(StandingJob.Checkpoint checkpoint) {
        save(checkpoint, JobNote.NONE);
    }

    void waitsFor(JobNote problem);

    /// Throws [Stopped] if this node knows that the run is over. So do the methods that wait.
    void check();

    void sleep(Duration time);
}
