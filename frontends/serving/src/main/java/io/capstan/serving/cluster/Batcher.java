package io.capstan.serving.cluster;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Gathers what a gateway's clients ask in one turn of the loop into batches, which then share the
/// way to the leader and the entry of the log.
///
/// Invariants
/// 1. A batch has requests of one lane, at least one, in the order of their arrival.
/// 2. No request waits for a later turn, or is sent before [#add] has returned.
public final class Batcher<L, R> {
    /// A batch ends before the request that would exceed one of these. A request has one or more
    /// steps.
    public record Size(long requests, int steps, int bytes) {}

    private final class OpenBatch {
        private final Size max;
        private List<R> requests = new ArrayList<>();
        private int steps;
        private int bytes;

        OpenBatch(Size max) {
            this.max = max;
        }

        boolean hasRoomFor(int moreSteps, int moreBytes) {
            return requests.size() < max.requests
                    && steps + moreSteps <= max.steps
                    && bytes + moreBytes <= max.bytes;
        }

        void flush(L lane) {
            List<R> batch = requests;
            if (batch.isEmpty()) return;
            requests = new ArrayList<>();
            steps = bytes = 0;
            send.accept(lane, batch);
        }
    }

    private final GatewayLoop loop;
    private final Function<L, Size> maxSize;
    private final BiConsumer<L, List<R>> send;
    private final Map<L, OpenBatch> open = new LinkedHashMap<>();

    /// `maxSize` is asked once in each turn in which a lane is used.
    public Batcher(GatewayLoop loop, Function<L, Size> maxSize, BiConsumer<L, List<R>> send) {
        this.loop = loop;
        this.maxSize = maxSize;
        this.send = send;
    }

    public void add(L lane, R request, int steps, int bytes) {
        OpenBatch batch = open.computeIfAbsent(lane, this::openForThisTurn);
        if (!batch.hasRoomFor(steps, bytes)) batch.flush(lane);
        batch.requests.add(request);
        batch.steps += steps;
        batch.bytes += bytes;
    }

    private OpenBatch openForThisTurn(L lane) {
        loop.execute(() -> Objects.requireNonNull(open.remove(lane)).flush(lane));
        return new OpenBatch(maxSize.apply(lane));
    }
}
