package io.capstan.server.telemetry;

import io.capstan.core.id.NodeId;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.ActorAddress;
import java.util.ArrayDeque;
import java.util.List;

/// The latencies that clients report for their traced requests, by their own clocks. They are not
/// verified, since only traces use them. Called from any thread.
///
/// Keeps the newest [#CAPACITY].
final class ClientSpans {
    static final int CAPACITY = 1_024;

    private final ArrayDeque<Span> spans = new ArrayDeque<>();

    synchronized void add(TraceContext client, long startMicros, long tookMicros) {
        if (spans.size() == CAPACITY) spans.remove();
        spans.add(
                new Span(
                        Span.Kind.CLIENT,
                        client,
                        0,
                        ActorAddress.ofNode(NodeId.NONE),
                        startMicros,
                        tookMicros,
                        true,
                        ""));
    }

    synchronized List<Span> of(String trace) {
        return spans.stream().filter(span -> span.context().id().equals(trace)).toList();
    }
}
