package io.capstan.kernel.port;

import io.capstan.core.request.Result;
import java.util.function.LongSupplier;

/// Threads that scan snapshots of the store, so that the host's loop need not.
@FunctionalInterface
public interface Readers {
    /// A read that uses nothing of the host, so that any thread can run it.
    interface Job {
        /// The most rows that it wants to examine. Short jobs may overtake long ones.
        int maxExamined();

        /// Such jobs need no processor, so many more of them should run at once.
        default boolean waitsForDisk() {
            return false;
        }

        /// Such a job may take the node's whole memory budget, so only one must run at a time.
        default boolean isLarge() {
            return false;
        }

        /// Call it once. It examines at most `maxRows`, and limits its time by the clock `nanos`.
        Result run(RowProgramRunner programs, int maxRows, LongSupplier nanos);
    }

    /// Starts the job. The host learns of its end as `readFinished(ticket, result)`.
    void start(long ticket, Job job);
}
