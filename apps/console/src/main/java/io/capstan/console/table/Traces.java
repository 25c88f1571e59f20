package io.capstan.console.table;

import io.capstan.console.access.ClusterAccess;
import io.capstan.console.cluster.ClusterSample;
import io.capstan.console.http.RequestRefusedException;
import io.capstan.core.trace.TraceContext;
import io.capstan.json.JsonFields;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/// Begins traces, and collects their spans from all nodes.
public final class Traces {
    private static final Pattern ID = Pattern.compile("[0-9a-f]{" + TraceContext.DIGITS + "}");

    /// Names the trace.
    public record Request(String id) {
        public Request {
            if (!ID.matcher(id).matches())
                throw RequestRefusedException.invalid(
                        "a trace id has " + TraceContext.DIGITS + " hexadecimal digits");
        }
    }

    private Traces() {}

    /// Zero means "none" for traces and spans, so their ids are made odd.
    static TraceContext begin() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return new TraceContext(random.nextLong(), random.nextLong() | 1, random.nextLong() | 1);
    }

    /// The page `/traces/ID` of each node that has one.
    public static List<Map<String, Object>> collect(
            ClusterAccess access, ClusterSample sample, Request request) {
        return ClusterAccess.allAtOnce(
                        sample.nodes(),
                        node ->
                                access.callAdmin(
                                        node.entry().adminAddress(), "/traces/" + request.id(), ""))
                .stream()
                .flatMap(Optional::stream)
                .map(JsonFields::fields)
                .toList();
    }
}
