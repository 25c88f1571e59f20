package io.capstan.verify.record;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.recording.judge.ModeCheck;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.ReadContexts;
import io.capstan.recording.operation.RunHistory;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Generates the operations of one client from its own random stream. Every written value is
/// unique: the client's number, then a counter.
///
/// A compare-and-set expects the value that this client last saw, which is sometimes still current.
public final class OperationGenerator {
    /// The share of operations that use the few popular keys.
    private static final double POPULAR = 0.5;

    private static final int POPULAR_KEYS = 3;

    /// Maximum number of remembered values; for a forgotten one, a compare-and-set expects no
    /// value.
    private static final int MAX_SEEN = 256;

    private final int client;
    private final OperationMix workload;
    private final Guarantees table;
    private final String keyPrefix;
    private final Consistency readLevel;
    private final boolean hasConditions;
    private final Randomness random;
    private final TreeMap<String, Optional<String>> seen = new TreeMap<>();
    private long values;

    /// Reads use the table's own level; writes and final reads use the strongest level that the
    /// table supports.
    public OperationGenerator(int client, OperationMix workload, Guarantees table, long seed) {
        this(
                client,
                workload,
                table,
                seed,
                "",
                table.policy().consistency(),
                table.policy().supportsConditions());
    }

    /// For one mode of a front end's card, on keys of its own.
    public OperationGenerator(
            int client, OperationMix workload, Guarantees table, long seed, AccessMode mode) {
        this(
                client,
                workload,
                table,
                seed,
                ModeCheck.keyPrefix(mode),
                mode.level(),
                mode.hasConditions());
    }

    private OperationGenerator(
            int client,
            OperationMix workload,
            Guarantees table,
            long seed,
            String keyPrefix,
            Consistency readLevel,
            boolean hasConditions) {
        this.keyPrefix = keyPrefix;
        this.readLevel = readLevel;
        this.hasConditions = hasConditions;
        this.client = client;
        this.workload = workload;
        this.table = table;
        this.random = new Randomness(seed).stream(keyPrefix + "client " + client);
    }

    /// The contexts that this client sends with its writes, for tables that keep siblings.
    public ReadContexts contexts() {
        return new ReadContexts(random.stream("contexts"));
    }

    /// The next operation, starting now, with this process id.
    public ClientOperation next(long process, long nanos) {
        String key = key(nanos);
        ClientOperation.Kind kind = kind(random.nextDouble());
        return switch (kind) {
            case GET -> read(process, key, nanos);
            case PUT -> write(process, ClientOperation.Kind.PUT, key, nanos);
            case CAS -> write(process, casOrPut(), key, nanos);
            case DELETE -> write(process, deleteOrPut(key), key, nanos);
        };
    }

    /// Replicas that accept writes in any order have no single value to compare with, unless every
    /// row is a register.
    private ClientOperation.Kind casOrPut() {
        return hasConditions ? ClientOperation.Kind.CAS : ClientOperation.Kind.PUT;
    }

    /// Half of the keys are never deleted, so that a read without a value has only one meaning
    /// there. The causal check needs this.
    private static ClientOperation.Kind deleteOrPut(String key) {
        boolean odd = (key.charAt(key.length() - 1) & 1) == 1;
        return odd ? ClientOperation.Kind.DELETE : ClientOperation.Kind.PUT;
    }

    /// Whether the table has told the session that it lost a write, as its guarantees allow.
    public boolean endsSession(ClientOperation operation) {
        return operation.wasToldOfLoss() && table.policy().has(Trait.LOSSY_FAILOVER);
    }

    /// A put to a key of this client alone, to test whether the cluster serves again.
    public ClientOperation livenessProbe(long process, long nanos) {
        return write(process, ClientOperation.Kind.PUT, keyPrefix + "proof" + client, nanos);
    }

    /// A read of the key's final value.
    public ClientOperation finalRead(long process, String key, long nanos) {
        return operation(
                process,
                ClientOperation.Kind.GET,
                key,
                Optional.empty(),
                Optional.empty(),
                strongest(),
                nanos);
    }

    public ClientOperation read(long process, String key, long nanos) {
        return operation(
                process,
                ClientOperation.Kind.GET,
                key,
                Optional.empty(),
                Optional.empty(),
                readLevel,
                nanos);
    }

    public ClientOperation write(long process, ClientOperation.Kind kind, String key, long nanos) {
        boolean conditional = kind == ClientOperation.Kind.CAS;
        return operation(
                process,
                kind,
                key,
                conditional ? seen.getOrDefault(key, Optional.empty()) : Optional.empty(),
                kind == ClientOperation.Kind.DELETE
                        ? Optional.empty()
                        : Optional.of(client + "." + ++values),
                strongest(),
                nanos);
    }

    private Consistency strongest() {
        return table.supports(Consistency.LINEARIZABLE)
                ? Consistency.LINEARIZABLE
                : table.policy().consistency();
    }

    private ClientOperation operation(
            long process,
            ClientOperation.Kind kind,
            String key,
            Optional<String> expected,
            Optional<String> value,
            Consistency asked,
            long nanos) {
        return new ClientOperation(
                client, process, kind, RunHistory.TABLE, key, expected, value, asked, nanos);
    }

    private String key(long nanos) {
        long epoch = nanos / OperationMix.EPOCH_NANOS;
        boolean popular = random.chance(POPULAR);
        int number =
                random.below(popular ? Math.min(POPULAR_KEYS, workload.keys()) : workload.keys());
        return keyPrefix + "k" + epoch + "." + number;
    }

    private ClientOperation.Kind kind(double draw) {
        if (draw < workload.reads()) return ClientOperation.Kind.GET;
        if (draw < workload.reads() + workload.puts()) return ClientOperation.Kind.PUT;
        if (draw < workload.reads() + workload.puts() + workload.deletes())
            return ClientOperation.Kind.DELETE;
        return ClientOperation.Kind.CAS;
    }

    /// The pause before the next operation, in nanoseconds: usually none, so that operations of
    /// different clients overlap.
    public long pauseNanos(long most) {
        return random.chance(0.3) ? random.below(most + 1) : 0;
    }

    /// Remembers the value that an operation of this client showed.
    public void observe(ClientOperation operation) {
        if (operation.result() == ClientOperation.Result.OK)
            seen.put(
                    operation.key(),
                    operation.isRead() ? operation.readValue() : operation.value());
        if (operation.result() == ClientOperation.Result.MISMATCH)
            seen.put(operation.key(), operation.readValue());
        while (seen.size() > MAX_SEEN) seen.remove(oldest(seen));
    }

    private static String oldest(Map<String, Optional<String>> of) {
        return of.keySet().iterator().next();
    }
}
