package io.capstan.recording.operation;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Optional;

/// One operation of one client, and its result.
///
/// Values are identified by their unique prefix; the rest is padding. `expected` and `value` are
/// such prefixes: what a compare-and-set expects (empty: no value), and what a put or
/// compare-and-set writes. Both are empty for a read.
public final class ClientOperation {
    /// The type of an operation.
    public enum Kind {
        GET,
        PUT,
        DELETE,
        CAS
    }

    /// The result of an operation.
    public enum Result {
        PENDING,
        /// It succeeded.
        OK,
        /// A compare-and-set found another value.
        MISMATCH,
        /// It certainly had no effect.
        REFUSED,
        /// Its outcome is unknown.
        UNKNOWN
    }

    private final int client;
    private final long process;
    private final Kind kind;
    private final String table;
    private final String key;
    private final Optional<String> expected;
    private final Optional<String> value;
    private final Consistency level;
    private final ReplicaCount replicaCount;
    private final long invokedNanos;
    private boolean overlapped;
    private boolean toldOfLoss;
    private Result result = Result.PENDING;
    private Optional<String> readValue = Optional.empty();
    private List<String> readValues = List.of();
    private List<String> replacedValues = List.of();
    private HybridTime stamp = HybridTime.ZERO;
    private long completedNanos;
    private ShardId shard = ShardId.NONE;
    private List<NodeId> answeredBy = List.of();

    public ClientOperation(
            int client,
            long process,
            Kind kind,
            String table,
            String key,
            Optional<String> expected,
            Optional<String> value,
            Consistency level,
            ReplicaCount replicaCount,
            long invokedNanos) {
        this.client = client;
        this.process = process;
        this.kind = kind;
        this.table = table;
        this.key = key;
        this.expected = expected;
        this.value = value;
        this.level = level;
        this.replicaCount = replicaCount;
        this.invokedNanos = invokedNanos;
    }

    /// An operation with the table's own number of replicas.
    public ClientOperation(
            int client,
            long process,
            Kind kind,
            String table,
            String key,
            Optional<String> expected,
            Optional<String> value,
            Consistency level,
            long invokedNanos) {
        this(
                client,
                process,
                kind,
                table,
                key,
                expected,
                value,
                level,
                ReplicaCount.AS_TABLE,
                invokedNanos);
    }

    /// Completes the operation. `word` and `version` are those of the value that was read or
    /// written, if any.
    public void complete(Result what, Optional<String> word, HybridTime version, long nanos) {
        result = what;
        readValue = word;
        readValues = word.stream().toList();
        stamp = version;
        completedNanos = nanos;
    }

    /// Completes an operation that has neither read nor written a value.
    public void complete(Result what, long nanos) {
        complete(what, Optional.empty(), HybridTime.ZERO, nanos);
    }

    /// Sets the values that a write has seen and replaces; called before it is sent.
    public void replacedValues(List<String> words) {
        replacedValues = words;
    }

    /// Sets the concurrent values that a successful read has found.
    public void readValues(List<String> words) {
        readValues = words;
    }

    /// Sets the shard that answered, and the nodes whose replicas confirmed the answer.
    public void answeredBy(ShardId answering, List<NodeId> nodes) {
        shard = answering;
        answeredBy = nodes;
    }

    /// Notes the reason of a refusal.
    public void refusedWith(ErrorCode code) {
        toldOfLoss = code == ErrorCode.HISTORY_LOST;
    }

    /// Whether the refusal said that something which the session had seen is lost.
    public boolean wasToldOfLoss() {
        return toldOfLoss;
    }

    public void markOverlapped() {
        overlapped = true;
    }

    /// Whether another operation on the same key was pending at the same time.
    public boolean overlapped() {
        return overlapped;
    }

    public int client() {
        return client;
    }

    public long process() {
        return process;
    }

    public Kind kind() {
        return kind;
    }

    public String key() {
        return key;
    }

    /// The table and the key: `t/k`.
    public String tableAndKey() {
        return table + "/" + key;
    }

    public Optional<String> expected() {
        return expected;
    }

    public Optional<String> value() {
        return value;
    }

    public ReplicaCount replicaCount() {
        return replicaCount;
    }

    public String table() {
        return table;
    }

    public Consistency level() {
        return level;
    }

    public Result result() {
        return result;
    }

    /// The value that a successful read returned, or the value that a failed compare-and-set found;
    /// empty if there was none.
    public Optional<String> readValue() {
        return readValue;
    }

    /// All concurrent values that a read has found.
    public List<String> readValues() {
        return readValues;
    }

    /// The concurrent values that a write has seen and replaces.
    public List<String> replacedValues() {
        return replacedValues;
    }

    /// The timestamp of the write, or of the version that was read; zero if there is none.
    public HybridTime stamp() {
        return stamp;
    }

    /// The shard that answered.
    public ShardId shard() {
        return shard;
    }

    /// The nodes whose replicas confirmed the answer, according to its evidence.
    public List<NodeId> answeredBy() {
        return answeredBy;
    }

    public long invokedNanos() {
        return invokedNanos;
    }

    public long completedNanos() {
        return completedNanos;
    }

    public boolean isRead() {
        return kind == Kind.GET;
    }

    public boolean isLinearizable() {
        return level.equals(Consistency.LINEARIZABLE);
    }

    private String request() {
        String from = replicaCount.equals(ReplicaCount.AS_TABLE) ? "" : " from " + replicaCount;
        return switch (kind) {
            case GET -> "get " + tableAndKey() + (isLinearizable() ? "" : " " + level) + from;
            case PUT -> "put " + tableAndKey() + " " + value.orElse("") + replacedText() + from;
            case DELETE -> "delete " + tableAndKey() + replacedText() + from;
            case CAS ->
                    "cas "
                            + tableAndKey()
                            + " "
                            + expected.orElse("-")
                            + " -> "
                            + value.orElse("")
                            + from;
        };
    }

    private String replacedText() {
        return replacedValues.isEmpty() ? "" : " over " + String.join(", ", replacedValues);
    }

    private String outcome() {
        return switch (result) {
            case PENDING -> "?";
            case OK -> !isRead() ? "ok" : readValue.isEmpty() ? "-" : String.join(", ", readValues);
            case MISMATCH -> "mismatch";
            case REFUSED -> "refused";
            case UNKNOWN -> "unknown";
        };
    }

    @Override
    public String toString() {
        return "p"
                + process
                + " "
                + request()
                + (result == Result.PENDING ? "" : " = " + outcome());
    }
}
