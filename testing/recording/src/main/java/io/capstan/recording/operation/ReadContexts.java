package io.capstan.recording.operation;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Row;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The causal contexts that clients read with concurrent values. A client mostly writes back with
/// its latest context, however old, and sometimes without one. In some runs no client uses
/// contexts, so that concurrent values accumulate up to their limit.
public final class ReadContexts {
    private static final double BLIND_WRITE_SHARE = 0.3;
    private static final double BLIND_RUN_SHARE = 0.2;

    /// A context, and the unique prefixes of the values that were read with it.
    public record ReadContext(Bytes context, List<String> values) {
        public static final ReadContext NONE = new ReadContext(Bytes.EMPTY, List.of());
    }

    private final Randomness random;
    private final double blindWriteShare;
    private final Map<String, ReadContext> reads = new TreeMap<>();

    public ReadContexts(Randomness random) {
        this.random = random;
        blindWriteShare = random.stream("careless").chance(BLIND_RUN_SHARE) ? 1 : BLIND_WRITE_SHARE;
    }

    /// A read has found these rows.
    public void recordRead(ClientOperation operation, List<Row> rows) {
        if (rows.isEmpty() || rows.getFirst().context().isEmpty()) return;
        reads.put(
                name(operation),
                new ReadContext(rows.getFirst().context(), operation.readValues()));
    }

    /// The context for a write, and the values that it replaces.
    public ReadContext contextFor(ClientOperation write) {
        ReadContext seen = reads.getOrDefault(name(write), ReadContext.NONE);
        boolean blind =
                write.kind() != ClientOperation.Kind.DELETE && random.chance(blindWriteShare);
        return blind ? ReadContext.NONE : seen;
    }

    private static String name(ClientOperation operation) {
        return operation.client() + "@" + operation.tableAndKey();
    }
}
