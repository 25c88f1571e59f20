package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.RequestId;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.ProgramBudget;
import java.util.LinkedHashMap;
import java.util.Optional;

/// The latest outputs of shard programs that were too long for a dedup record. Each replica keeps
/// its own in memory, so that a retry after a change of the leader usually still gets its output.
final class RecentOutputs {
    /// Beyond either limit the oldest output is dropped, and a retry gets [Result.OutputLost].
    private static final long MAX_BYTES = 2 << 20;

    private static final long MAX_AGE_MILLIS = 30_000;

    private record Kept(Bytes output, HybridTime stamp) {}

    private final LinkedHashMap<RequestId, Kept> outputs = new LinkedHashMap<>();
    private long bytes;

    void add(RequestId id, Bytes output, HybridTime stamp) {
        if (output.length() > ProgramBudget.MAX_OUTPUT_BYTES) return;
        while (!outputs.isEmpty()
                && (bytes + output.length() > MAX_BYTES
                        || stamp.millis() - outputs.firstEntry().getValue().stamp().millis()
                                > MAX_AGE_MILLIS))
            bytes -= outputs.pollFirstEntry().getValue().output().length();
        Kept replaced = outputs.put(id, new Kept(output.compact(), stamp));
        bytes += output.length() - (replaced == null ? 0 : replaced.output().length());
    }

    /// The output of the request, if it is that of the entry with this stamp.
    Optional<Bytes> find(RequestId id, HybridTime stamp) {
        return Optional.ofNullable(outputs.get(id))
                .filter(kept -> kept.stamp().equals(stamp))
                .map(Kept::output);
    }
}
