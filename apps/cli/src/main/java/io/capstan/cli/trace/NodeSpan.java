package io.capstan.cli.trace;

import io.capstan.json.JsonFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// One span of a request on a node, as reported at `/traces/ID`. Times are in microseconds, by the
/// wall clock of the node's machine.
///
/// `node`: `client` if the node passes on a span that a client reported. `place`: shard and
/// replica; empty for the node's router.
record NodeSpan(
        String node,
        String name,
        String place,
        long startMicros,
        long tookMicros,
        boolean ended,
        String detail) {
    static final String CLIENT = "client";

    long endMicros() {
        return startMicros + tookMicros;
    }

    /// Throws [io.capstan.json.MalformedJson] if the text is not JSON.
    static List<NodeSpan> parse(String json) {
        Map<String, Object> top = JsonFields.fields(json);
        String node = JsonFields.text(top, "node");
        List<NodeSpan> spans = new ArrayList<>();
        for (Map<String, Object> span : JsonFields.objects(top, "spans"))
            spans.add(
                    new NodeSpan(
                            JsonFields.text(span, "name").equals(CLIENT) ? CLIENT : node,
                            JsonFields.text(span, "name"),
                            place(span),
                            JsonFields.number(span, "start_us"),
                            JsonFields.number(span, "took_us"),
                            JsonFields.text(span, "ended").equals("true"),
                            JsonFields.text(span, "detail")));
        return spans;
    }

    private static String place(Map<String, Object> span) {
        String shard = JsonFields.text(span, "shard");
        return shard.isEmpty() ? "" : shard + "/" + JsonFields.text(span, "replica");
    }
}
