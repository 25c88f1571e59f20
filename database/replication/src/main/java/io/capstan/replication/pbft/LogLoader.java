package io.capstan.replication.pbft;

import io.capstan.core.Invariant;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.replication.pbft.message.Batch;
import java.util.ArrayList;
import java.util.List;

/// Reads the batches after the anchor back from the log when the replica starts.
final class LogLoader {
    private final PbftState state;
    private final Commitment commitment;
    private final RecoveredState recovered;
    private final long committed;
    private final List<Entry> entries = new ArrayList<>();
    private boolean isDone;

    /// `committed`: according to the hard state.
    LogLoader(PbftState state, Commitment commitment, RecoveredState recovered, long committed) {
        this.state = state;
        this.commitment = commitment;
        this.recovered = recovered;
        this.committed = committed;
    }

    boolean isDone() {
        return isDone;
    }

    void readOn() {
        long from = state.log.anchor().index() + entries.size() + 1;
        if (from <= recovered.lastIndex())
            state.out.fetch(
                    new FetchRequest.Entries(from, recovered.lastIndex() + 1, Batch.MAX_BYTES));
        else finish();
    }

    void fetched(FetchResult answer) {
        if (!(answer instanceof FetchResult.Entries found))
            throw Invariant.violation(
                    "the batches after %s cannot be read: %s", state.log.anchor(), answer);
        entries.addAll(found.entries());
        readOn();
    }

    /// The store may be ahead of the hard state; what it has applied is committed.
    private void finish() {
        for (Batch batch : BatchEntries.parse(entries))
            state.log.add(batch, BatchEntries.of(batch, state.log.last().index()), 0);
        entries.clear();
        long end = state.log.last().index();
        Invariant.check(
                end <= recovered.lastIndex() && committed <= state.log.last().sequence(),
                "the log ends at %s, before committed batch %s",
                recovered.lastIndex(),
                committed);
        if (end < recovered.lastIndex()) state.out.persist(new LogRecord.TruncateSuffix(end + 1));
        while (state.committed() < committed
                || state.log.committed().index() < recovered.appliedIndex())
            commitment.commitNext();
        isDone = true;
    }
}
