package io.capstan.sim.workload;

import io.capstan.core.random.Randomness;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.OperationObserver;

/// Lets idle readers read a key as soon as a write to it has been acknowledged, through nodes that
/// may not have the write yet. These reads must see it.
///
/// Each reader has one pending read at a time.
final class ReadAfterWrite implements OperationObserver {
    /// The chance that an idle reader reads after a write.
    private static final double READ_SHARE = 0.5;

    /// Submits a read for a reader; returns false if the run accepts no more operations.
    interface ReadSubmitter {
        boolean submit(int reader, ClientOperation written, Runnable done);
    }

    private final int writers;
    private final boolean[] busy;
    private final Randomness random;
    private final ReadSubmitter submitter;

    /// Clients below `writers` are the ones to follow; the next `readers` clients are the readers.
    ReadAfterWrite(int writers, int readers, Randomness random, ReadSubmitter submitter) {
        this.writers = writers;
        this.busy = new boolean[readers];
        this.random = random.stream("hearsay");
        this.submitter = submitter;
    }

    @Override
    public void invoked(ClientOperation operation) {}

    @Override
    public void completed(ClientOperation operation) {
        if (operation.isRead() || operation.result() != ClientOperation.Result.OK) return;
        for (int i = 0; i < busy.length; i++) {
            if (!busy[i] && random.chance(READ_SHARE)) busy[i] = submitRead(i, operation);
        }
    }

    private boolean submitRead(int reader, ClientOperation written) {
        return submitter.submit(writers + reader, written, () -> busy[reader] = false);
    }
}
