package io.capstan.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.trace.TraceStage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how spans are built from trace points.
class SpanBuilderTest {
    private static final TraceContext TRACE = new TraceContext(1, 2, 3);
    private static final NodeId NODE = new NodeId(4);
    private static final ActorAddress ROUTER = ActorAddress.ofNode(NODE);
    private static final ActorAddress REPLICA =
            new ActorAddress(NODE, new ShardId(5), new ReplicaId(1));

    private final List<TracePoint> seen = new ArrayList<>();

    private void addPoint(ActorAddress where, TraceStage stage, long micros, String detail) {
        TraceContext context = where.equals(ROUTER) ? TRACE : TRACE.childSpan(NODE.value());
        seen.add(new TracePoint(context, stage, where, detail, micros, new LogStamp(0, 0)));
    }

    private List<String> spans() {
        return SpanBuilder.build(seen).stream()
                .map(span ->
                        span.kind().word()
                                + " "
                                + span.startMicros()
                                + "+"
                                + span.tookMicros()
                                + (span.ended() ? "" : " open")
                                + " "
                                + span.detail())
                .map(String::strip)
                .toList();
    }

    private void write() {
        addPoint(ROUTER, TraceStage.ROUTED, 100, "write t2");
        addPoint(ROUTER, TraceStage.ASKED, 101, "n1");
        addPoint(REPLICA, TraceStage.TAKEN, 102, "");
        addPoint(REPLICA, TraceStage.APPENDED, 105, "1/7");
        addPoint(REPLICA, TraceStage.DURABLE, 155, "");
        addPoint(REPLICA, TraceStage.COMMITTED, 160, "");
        addPoint(REPLICA, TraceStage.APPLIED, 162, "done");
        addPoint(REPLICA, TraceStage.ANSWERED, 163, "done");
        addPoint(ROUTER, TraceStage.HEARD, 164, "n1");
        addPoint(ROUTER, TraceStage.REPLIED, 165, "done");
    }

    @Test
    void aWriteHasRequestAskAndServeSpans() {
        write();

        assertThat(spans())
                .containsExactly(
                        "request 100+65 write t2, done",
                        "ask 101+63 n1",
                        "serve 102+61 done",
                        "append 102+3 1/7",
                        "fsync 105+50",
                        "commit 155+5",
                        "apply 160+2 done");
    }

    @Test
    void everySpanHasItsParent() {
        write();
        List<Span> spans = SpanBuilder.build(seen);
        Span request = spans.getFirst();

        assertThat(request.parent()).isEqualTo(TRACE.span());
        assertThat(spans.subList(1, spans.size()))
                .allMatch(span -> span.parent() == request.context().span());
        assertThat(spans).extracting(span -> span.context().span()).doesNotHaveDuplicates();
    }

    @Test
    void unfinishedSpansAreMarkedOpen() {
        addPoint(ROUTER, TraceStage.ROUTED, 100, "write t2");
        addPoint(ROUTER, TraceStage.ASKED, 101, "n1");
        addPoint(REPLICA, TraceStage.ANNOUNCED, 102, "");
        addPoint(REPLICA, TraceStage.APPENDED, 105, "1/7");

        assertThat(spans())
                .containsExactly(
                        "request 100+1 open write t2",
                        "ask 101+0 open n1",
                        "append 102+3 1/7",
                        "fsync 105+0 open 1/7");
    }

    @Test
    void aRedirectHasItsOwnServeSpan() {
        addPoint(REPLICA, TraceStage.TAKEN, 102, "");
        addPoint(REPLICA, TraceStage.ANSWERED, 103, "redirected to n2");
        addPoint(REPLICA, TraceStage.ANNOUNCED, 110, "");
        addPoint(REPLICA, TraceStage.APPENDED, 111, "1/7");

        assertThat(spans()).startsWith("serve 102+1 redirected to n2", "append 110+1 1/7");
    }
}
