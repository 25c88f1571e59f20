package io.capstan.server.telemetry;

import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.trace.TraceStage;
import io.capstan.server.telemetry.Span.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Builds the spans of one trace on one node from its trace points: each span lies between two
/// stages.
///
/// A request may be sent to a replica more than once. A new start does not end the earlier span,
/// but later stages count from the new start.
final class SpanBuilder {
    private static final Comparator<ActorAddress> BY_REPLICA =
            Comparator.comparing(ActorAddress::shard).thenComparing(ActorAddress::replica);

    /// The last point of each stage at one replica or router.
    private static final class OpenStages {
        final Map<TraceStage, TracePoint> last = new TreeMap<>();
    }

    private final Map<ActorAddress, OpenStages> openStages = new TreeMap<>(BY_REPLICA);
    private final List<Span> spans = new ArrayList<>();

    private SpanBuilder() {}

    /// Ordered by start time, then longest first.
    static List<Span> build(List<TracePoint> points) {
        SpanBuilder made = new SpanBuilder();
        points.forEach(made::accept);
        made.openStages.values().forEach(made::addUnfinished);
        made.spans.sort(
                Comparator.comparingLong(Span::startMicros)
                        .thenComparing(Span::tookMicros, Comparator.reverseOrder()));
        return List.copyOf(made.spans);
    }

    private void accept(TracePoint now) {
        OpenStages place = openStages.computeIfAbsent(now.where(), _ -> new OpenStages());
        switch (now.stage()) {
            case ROUTED, ASKED, TAKEN, ANNOUNCED -> {}
            case APPENDED -> {
                TraceStage from =
                        place.last.containsKey(TraceStage.TAKEN)
                                ? TraceStage.TAKEN
                                : TraceStage.ANNOUNCED;
                closeSpan(place, from, now, Kind.APPEND, now.detail());
            }
            case DURABLE -> closeSpan(place, TraceStage.APPENDED, now, Kind.FSYNC, "");
            case COMMITTED -> closeSpan(place, TraceStage.DURABLE, now, Kind.COMMIT, "");
            case APPLIED -> closeSpan(place, TraceStage.COMMITTED, now, Kind.APPLY, now.detail());
            case ANSWERED -> {
                closeSpan(place, TraceStage.TAKEN, now, Kind.SERVE, now.detail());
                place.last.remove(TraceStage.TAKEN);
            }
            case HEARD -> {
                TracePoint asked = place.last.remove(TraceStage.ASKED);
                if (asked != null) add(Kind.ASK, asked, now.micros(), true, asked.detail());
            }
            case REPLIED -> {
                TracePoint routed = place.last.remove(TraceStage.ROUTED);
                if (routed != null)
                    add(
                            Kind.REQUEST,
                            routed,
                            now.micros(),
                            true,
                            routed.detail() + ", " + now.detail());
            }
        }
        place.last.put(now.stage(), now);
    }

    private void closeSpan(
            OpenStages place, TraceStage from, TracePoint now, Kind kind, String detail) {
        TracePoint begun = place.last.get(from);
        if (begun != null) add(kind, begun, now.micros(), true, detail);
    }

    /// Adds spans that have started but not ended, of the router and of the log.
    private void addUnfinished(OpenStages place) {
        long latest = place.last.values().stream().mapToLong(TracePoint::micros).max().orElse(0);
        addOpenSpan(place, TraceStage.ROUTED, Kind.REQUEST, latest);
        addOpenSpan(place, TraceStage.ASKED, Kind.ASK, latest);
        addOpenSpan(place, TraceStage.TAKEN, Kind.SERVE, latest);
        if (!place.last.containsKey(TraceStage.DURABLE))
            addOpenSpan(place, TraceStage.APPENDED, Kind.FSYNC, latest);
    }

    private void addOpenSpan(OpenStages place, TraceStage from, Kind kind, long latest) {
        TracePoint begun = place.last.get(from);
        if (begun != null) add(kind, begun, latest, false, begun.detail());
    }

    /// The request's span encloses everything that the node routes for it. Every other span is a
    /// child of the one in whose context it was recorded.
    private void add(Kind kind, TracePoint begun, long end, boolean ended, String detail) {
        long node = begun.where().node().value();
        TraceContext seen = begun.trace();
        TraceContext requests = seen.childSpan(node);
        boolean router = kind == Kind.ASK;
        TraceContext own =
                kind == Kind.REQUEST
                        ? requests
                        : (router ? requests : seen)
                                .childSpan(node + begun.micros() * 31 + kind.number());
        long parent = router ? requests.span() : seen.span();
        spans.add(
                new Span(
                        kind,
                        own,
                        parent,
                        begun.where(),
                        begun.micros(),
                        Math.max(0, end - begun.micros()),
                        ended,
                        detail));
    }
}
