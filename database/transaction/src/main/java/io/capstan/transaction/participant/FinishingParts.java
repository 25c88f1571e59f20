package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.KeyRead;
import io.capstan.storage.shard.PreparedPart;
import io.capstan.storage.shard.PreparedParts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The committed parts whose `Finish` a leader has proposed and not applied yet. The locks on their
/// writes pass on already, and the next holder gets the prepared values. That saves it one round of
/// replication. Reads without a lock still wait.
///
/// Invariants
/// 1. Only a commit that is decided shows its values, with its timestamp as their version.
/// 2. Whoever has read such a value proposes its own step only after the `Finish`. If that is lost
///    later, the step's check of versions fails.
final class FinishingParts {
    /// A larger part keeps its locks until it is written, because each lookup walks its writes.
    private static final int MAX_WRITES = 256;

    private record Finishing(Request request, HybridTime commitTime) {}

    private final ParticipantContext context;

    /// Limited by the replica's limit on open requests.
    private final Map<Attempt, Finishing> byAttempt = new LinkedHashMap<>();

    FinishingParts(ParticipantContext context) {
        this.context = context;
    }

    /// Returns the keys whose locks may pass on. The next holder of any other key would not learn
    /// of the commit, and could read before it.
    List<Bytes> proposed(Request request, TransactionCommand.Finish finish) {
        List<PreparedPart> parts = prepared().of(finish.attempt());
        if (finish.commitTime().isEmpty() || parts.size() != 1) return List.of();
        List<Mutation> writes = parts.getFirst().rows().writes();
        if (writes.isEmpty() || writes.size() > MAX_WRITES) return List.of();
        byAttempt.put(finish.attempt(), new Finishing(request, finish.commitTime().get()));
        return writes.stream().map(Mutation::key).toList();
    }

    /// The rows of these keys, if one such part puts them all; otherwise none. Of any other row the
    /// leader does not know yet what it is at the commit's time.
    List<Row> rowsOf(List<Bytes> keys) {
        if (byAttempt.isEmpty() || keys.isEmpty()) return List.of();
        PreparedPart part = prepared().partWriting(keys.getFirst()).orElse(null);
        Finishing finishing = part == null ? null : underWay(part);
        if (part == null || finishing == null) return List.of();
        List<Row> rows = new ArrayList<>();
        long bytes = 0;
        for (Bytes key : keys) {
            if (!(lastWrite(part, key) instanceof Mutation.Put put)
                    || put.expires()
                    || bytes >= Query.MAX_BYTES) return List.of();
            rows.add(new Row(key, put.value(), finishing.commitTime()));
            bytes += ReadWriteSet.bytes(put);
        }
        return rows;
    }

    private static @Nullable Mutation lastWrite(PreparedPart part, Bytes key) {
        for (Mutation write : part.rows().writes().reversed())
            if (write.key().equals(key)) return write;
        return null;
    }

    /// An attempt whose value the step has read, and whose `Finish` this leader has refused or
    /// never seen. Without a wait for it, a planned change of leader would cause a conflict.
    Optional<Attempt> awaitedBy(TransactionCommand step) {
        if (prepared().isEmpty()) return Optional.empty();
        for (KeyRead read : step.rows().keyReads()) {
            PreparedPart part = prepared().partWriting(read.key()).orElse(null);
            if (part != null && read.version().isAfter(part.preparedAt()) && underWay(part) == null)
                return Optional.of(part.attempt());
        }
        return Optional.empty();
    }

    private @Nullable Finishing underWay(PreparedPart part) {
        Finishing finishing = byAttempt.get(part.attempt());
        return finishing != null && context.isAwaited(finishing.request()) ? finishing : null;
    }

    void forgetAnswered() {
        if (!byAttempt.isEmpty())
            byAttempt.values().removeIf(each -> !context.isAwaited(each.request()));
    }

    void forgetAll() {
        byAttempt.clear();
    }

    private PreparedParts prepared() {
        return context.store().transactions().prepared();
    }
}
