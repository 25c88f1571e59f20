package io.capstan.server.telemetry;

import io.capstan.json.JsonObject;
import io.capstan.json.JsonOutput;
import java.util.HexFormat;
import java.util.List;

/// Prints a node's spans of one trace as one line of JSON.
final class TraceJson {
    private TraceJson() {}

    static String of(String trace, String node, List<Span> spans) {
        JsonObject out = new JsonObject();
        out.put("trace", trace);
        out.put("node", node);
        out.putEach("spans", spans, TraceJson::span);
        return JsonOutput.STANDARD.print(out);
    }

    private static JsonObject span(Span span) {
        JsonObject out = new JsonObject();
        out.put("name", span.kind().word());
        out.put("span", span.context().spanId());
        if (span.parent() != 0) out.put("parent", HexFormat.of().toHexDigits(span.parent()));
        if (!span.where().shard().isNone()) {
            out.put("shard", span.where().shard().toString());
            out.put("replica", span.where().replica().toString());
        }
        out.put("start_us", span.startMicros());
        out.put("took_us", span.tookMicros());
        out.put("ended", span.ended());
        out.put("detail", span.detail());
        return out;
    }
}
