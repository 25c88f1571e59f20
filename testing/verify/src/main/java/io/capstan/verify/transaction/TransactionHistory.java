package io.capstan.verify.transaction;

import io.capstan.checker.history.EventMetadata;
import io.capstan.checker.history.EventType;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.SourceLocation;
import io.capstan.checker.history.Value;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// The invocations and completions of a run's transactions, in real-time order. Not thread-safe.
public final class TransactionHistory {
    private final List<HistoryEvent> events = new ArrayList<>();
    private final BitSet withCurrentReads = new BitSet();

    /// `hasCurrentReads`: the transaction's commit checks all its reads.
    public void add(
            long process,
            EventType type,
            String function,
            Value value,
            long nanos,
            boolean hasCurrentReads) {
        int index = events.size();
        withCurrentReads.set(index, hasCurrentReads);
        events.add(
                new HistoryEvent(
                        SourceLocation.withoutSource(index),
                        index,
                        Value.of(process),
                        type,
                        function,
                        null,
                        value,
                        EventMetadata.ofTime(nanos)));
    }

    public List<HistoryEvent> events() {
        return List.copyOf(events);
    }

    /// A history of lists without the reads that are allowed to be stale.
    List<HistoryEvent> appendsAndCurrentReads() {
        List<HistoryEvent> kept = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            HistoryEvent event = events.get(i);
            List<Value> appends = ListAppendWorkload.appendsOf(event.valueOrNil());
            if (withCurrentReads.get(i)) kept.add(event);
            else if (!appends.isEmpty())
                kept.add(
                        new HistoryEvent(
                                event.location(),
                                event.index(),
                                event.process(),
                                event.type(),
                                event.function(),
                                null,
                                new Value.VectorValue(appends)));
        }
        return kept;
    }
}
