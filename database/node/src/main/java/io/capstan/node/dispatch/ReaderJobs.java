package io.capstan.node.dispatch;

import io.capstan.core.request.Result;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.actor.Stripe;
import io.capstan.node.actor.Stripes;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

/// The reads that the node has given to its [Readers]. Their results are inputs: they wait for the
/// next turn.
public final class ReaderJobs implements HostPart {
    /// Each holds a snapshot of the store. A further read is refused with `CAP-1103`.
    private static final int MAX_OPEN = 4_096;

    private record Finished(long ticket, Result result) {}

    private final Readers readers;
    private final Map<Long, Consumer<Result>> open = new LinkedHashMap<>();
    private final ArrayDeque<Finished> finished = new ArrayDeque<>();
    private final Stripes stripes;

    /// Counts the jobs that wait for the end of a phase.
    private final LongUnaryOperator addStarting;

    private long lastTicket;
    private final Set<Long> waitingForDisk = new LinkedHashSet<>();
    private long waitingSinceNanos = Long.MAX_VALUE;

    public ReaderJobs(Readers readers, Stripes stripes) {
        this.stripes = stripes;
        addStarting = stripes.loops().newCounter();
        this.readers = readers;
    }

    public boolean hasRoom() {
        return open.size() + addStarting.applyAsLong(0) < MAX_OPEN;
    }

    public void start(Readers.Job job, Consumer<Result> then) {
        stripes.checkHost();
        open.put(++lastTicket, then);
        if (job.waitsForDisk() && !job.isLarge()) waitingForDisk.add(lastTicket);
        readers.start(lastTicket, job);
    }

    /// For the owner of the stripe. The host runs `then`.
    public void startFrom(Stripe stripe, Readers.Job job, Consumer<Result> then) {
        long _ = addStarting.applyAsLong(1);
        stripe.onHost(() -> {
            long _ = addStarting.applyAsLong(-1);
            start(job, then);
        });
    }

    public void finished(long ticket, Result result) {
        if (waitingForDisk.remove(ticket)) waitingSinceNanos = Long.MAX_VALUE;
        finished.add(new Finished(ticket, result));
    }

    @Override
    public void run(CurrentTime now) {
        for (Finished next = finished.poll(); next != null; next = finished.poll())
            Objects.requireNonNull(open.remove(next.ticket())).accept(next.result());
        if (!waitingForDisk.isEmpty())
            waitingSinceNanos = Math.min(waitingSinceNanos, now.monotonicNanos());
    }

    /// For how long jobs have waited for the disk while none of them ended. Other jobs may be slow
    /// because they compute.
    public long diskWaitNanos(long nowNanos) {
        return nowNanos - Math.min(nowNanos, waitingSinceNanos);
    }

    @Override
    public boolean hasWork() {
        return !finished.isEmpty();
    }
}
