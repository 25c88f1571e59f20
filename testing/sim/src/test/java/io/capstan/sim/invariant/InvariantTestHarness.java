package io.capstan.sim.invariant;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.time.HybridTime;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.OperationObserver;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.TableSpec;
import java.util.List;
import java.util.Optional;

/// Feeds operations to invariant checks. Each invocation and each completion is one millisecond
/// after the previous one. The checks report to `violations`.
final class InvariantTestHarness {
    private static final long MILLI = 1_000_000;

    final ViolationCollector violations = new ViolationCollector(() -> 0);
    private List<OperationObserver> checks = List.of();
    private long now;

    InvariantTestHarness check(OperationObserver... told) {
        checks = List.of(told);
        return this;
    }

    /// Creates a table with these options.
    void createTable(String table, String options) {
        TableSpec plan =
                new TableSpec(table, 1, 3).withOptions(CampaignOverrides.parseOptions(options));
        checks.forEach(law -> law.tableAdded(table, plan.guarantees()));
    }

    /// Lets time pass.
    void pass(long millis) {
        now += millis * MILLI;
    }

    /// `place` is table and key, as `t/k`; `value` is what the operation writes, empty for nothing.
    ClientOperation invoke(int client, ClientOperation.Kind kind, String place, String value) {
        return invoke(
                operation(
                        client,
                        kind,
                        place,
                        value,
                        Consistency.LINEARIZABLE,
                        ReplicaCount.AS_TABLE));
    }

    /// Invokes a write that has seen the values `over` and replaces them.
    ClientOperation invokeReplacing(int client, String place, String value, List<String> over) {
        ClientOperation write =
                operation(
                        client,
                        ClientOperation.Kind.PUT,
                        place,
                        value,
                        Consistency.LINEARIZABLE,
                        ReplicaCount.AS_TABLE);
        write.replacedValues(over);
        return invoke(write);
    }

    private ClientOperation operation(
            int client,
            ClientOperation.Kind kind,
            String place,
            String value,
            Consistency level,
            ReplicaCount replies) {
        pass(1);
        int slash = place.indexOf('/');
        return new ClientOperation(
                client,
                client,
                kind,
                place.substring(0, slash),
                place.substring(slash + 1),
                Optional.empty(),
                word(value),
                level,
                replies,
                now);
    }

    private ClientOperation invoke(ClientOperation operation) {
        checks.forEach(law -> law.invoked(operation));
        return operation;
    }

    private static Optional<String> word(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    /// `found` is the value that was read, empty for nothing; `version` that of the value read or
    /// written, 0 for none.
    void complete(
            ClientOperation operation, ClientOperation.Result result, String found, long version) {
        pass(1);
        operation.complete(result, word(found), HybridTime.ofMillis(version), now);
        checks.forEach(law -> law.completed(operation));
    }

    void write(int client, String place, String value, long version) {
        write(client, place, value, version, ReplicaCount.AS_TABLE);
    }

    void write(int client, String place, String value, long version, ReplicaCount replies) {
        ClientOperation.Kind kind =
                value.isEmpty() ? ClientOperation.Kind.DELETE : ClientOperation.Kind.PUT;
        ClientOperation write =
                operation(client, kind, place, value, Consistency.EVENTUAL, replies);
        complete(invoke(write), ClientOperation.Result.OK, "", version);
    }

    void read(int client, String place, Consistency level, String found, long version) {
        read(
                operation(
                        client, ClientOperation.Kind.GET, place, "", level, ReplicaCount.AS_TABLE),
                found,
                version);
    }

    void read(int client, String place, ReplicaCount replies, String found, long version) {
        Consistency level = Consistency.EVENTUAL;
        read(
                operation(client, ClientOperation.Kind.GET, place, "", level, replies),
                found,
                version);
    }

    private void read(ClientOperation read, String found, long version) {
        complete(invoke(read), ClientOperation.Result.OK, found, version);
    }

    /// The explanation of the violation; empty if there was none.
    String explanation() {
        return violations.firstViolation().map(InvariantViolation::explanation).orElse("");
    }
}
