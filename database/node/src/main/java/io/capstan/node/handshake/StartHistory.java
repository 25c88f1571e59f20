package io.capstan.node.handshake;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/// The latest starts of a data folder, oldest first; the last one is the running process. Copies of
/// a folder share the starts before the copy was made, and no later one.
record StartHistory(List<Start> starts) {
    /// The most starts kept; beyond it the oldest one is forgotten.
    static final int MAX_STARTS = 64;

    static final StartHistory EMPTY = new StartHistory(List.of());

    /// `processId`: drawn at random. `logPosition`: the last batch of the log that the process
    /// found.
    record Start(long incarnation, long processId, long logPosition) {}

    StartHistory {
        starts = List.copyOf(starts);
    }

    Start latest() {
        return starts.getLast();
    }

    StartHistory with(Start next) {
        List<Start> longer = new ArrayList<>(starts);
        longer.add(next);
        if (longer.size() > MAX_STARTS) longer.removeFirst();
        return new StartHistory(longer);
    }

    /// Whether the folder holds everything that `process` is known to have written. A process from
    /// before the oldest start counts as included: a folder that gives up its replicas begins a new
    /// history.
    boolean includes(KnownProcess process) {
        if (process.incarnation() < starts.getFirst().incarnation()) return true;
        for (int i = 0; i < starts.size(); i++) {
            Start start = starts.get(i);
            if (start.incarnation() == process.incarnation()
                    && start.processId() == process.processId())
                return i == starts.size() - 1
                        || starts.get(i + 1).logPosition() >= process.logPosition();
        }
        return false;
    }

    void write(WireWriter out) {
        out.varint(starts.size());
        for (Start start : starts)
            out.varint(start.incarnation()).i64(start.processId()).varint(start.logPosition());
    }

    static StartHistory read(WireReader in) {
        int count = in.count();
        if (count == 0 || count > MAX_STARTS)
            throw new MalformedDataException("a history of " + count + " starts");
        List<Start> starts = new ArrayList<>();
        while (starts.size() < count)
            starts.add(new Start(in.varintAsInt(), in.i64(), in.varint()));
        return new StartHistory(starts);
    }
}
