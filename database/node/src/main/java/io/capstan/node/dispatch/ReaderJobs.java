package io.capstan.node.dispatch;

import io.capstan.core.request.Result;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// The reads that the node has given to its [Readers]. Their results are inputs: they wait for the
/// next turn.
public final class ReaderJobs implements HostPart {
    /// Each holds a snapshot of the store. A further read is refused with `CAP-1103`.
    private static final int MAX_OPEN = 4_096;

    private record Finished(long ticket, Result result) {}

    private final Readers readers;
    private final Map<Long, Consumer<Result>> open = new LinkedHashMap<>();
    private final ArrayDeque<Finished> finished = new ArrayDeque<>();
    private long lastTicket;

    public ReaderJobs(Readers readers) {
        this.readers = readers;
    }

    boolean hasRoom() {
        return open.size() < MAX_OPEN;
    }

    void start(Readers.Job job, Consumer<Result> then) {
        open.put(++lastTicket, then);
        readers.start(lastTicket, job);
    }

    public void finished(long ticket, Result result) {
        finished.add(new Finished(ticket, result));
    }

    @Override
    public void run(CurrentTime now) {
        for (Finished next = finished.poll(); next != null; next = finished.poll())
            Objects.requireNonNull(open.remove(next.ticket())).accept(next.result());
    }

    @Override
    public boolean hasWork() {
        return !finished.isEmpty();
    }
}
