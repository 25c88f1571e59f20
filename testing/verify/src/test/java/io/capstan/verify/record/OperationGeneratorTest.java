package io.capstan.verify.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.HistorySlice;
import io.capstan.recording.operation.RunHistory;
import io.capstan.recording.operation.WorkloadRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The operations of clients, and how outcomes are recorded.
class OperationGeneratorTest {
    private static final Guarantees TABLE = card(TablePolicy.DEFAULT);

    private static Guarantees card(TablePolicy policy) {
        return switch (Guarantees.of(policy)) {
            case ParseResult.Value<Guarantees>(Guarantees card) -> card;
            case ParseResult.Invalid<Guarantees>(String message) ->
                    throw new AssertionError(message);
        };
    }

    private static List<ClientOperation> drawn(OperationMix workload, long seed, int count) {
        OperationGenerator script = new OperationGenerator(4, workload, TABLE, seed);
        List<ClientOperation> operations = new ArrayList<>();
        for (int i = 0; i < count; i++) operations.add(script.next(1, i * 10_000_000L));
        return operations;
    }

    private static List<String> told(List<ClientOperation> operations) {
        return operations.stream().map(ClientOperation::toString).toList();
    }

    @ParameterizedTest
    @EnumSource(OperationMix.class)
    void theSameSeedGivesTheSameOperations(OperationMix workload) {
        assertThat(told(drawn(workload, 1, 300)))
                .isEqualTo(told(drawn(workload, 1, 300)))
                .isNotEqualTo(told(drawn(workload, 2, 300)));
    }

    @ParameterizedTest
    @EnumSource(OperationMix.class)
    void everyValueWrittenIsNew(OperationMix workload) {
        List<String> values =
                drawn(workload, 3, 2_000).stream().flatMap(o -> o.value().stream()).toList();
        assertThat(values).doesNotHaveDuplicates().hasSizeGreaterThan(500);
    }

    @Test
    void keysAreReplacedOverTime() {
        List<ClientOperation> operations = drawn(OperationMix.KV, 1, 2_000);
        String early = operations.getFirst().key();
        assertThat(operations.subList(1_000, 2_000)).noneMatch(o -> o.key().equals(early));
    }

    @Test
    void aCompareAndSetExpectsWhatTheClientSawLast() {
        OperationGenerator script = new OperationGenerator(1, OperationMix.REGISTER, TABLE, 5);
        for (int i = 0; i < 500; i++) {
            ClientOperation operation = script.next(1, 0);
            boolean known = operation.kind() == ClientOperation.Kind.CAS && i > 50;
            if (known)
                assertThat(operation.expected())
                        .hasValueSatisfying(v -> assertThat(v).isNotEmpty());
            operation.complete(
                    ClientOperation.Result.OK,
                    operation.isRead() ? Optional.of("9.9") : Optional.empty(),
                    HybridTime.ZERO,
                    1);
            script.observe(operation);
        }
    }

    @Test
    void aRefusalCountsAsFailedAndALostReplyAsUnknown() {
        RunHistory chronicle = new RunHistory();
        OperationGenerator script = new OperationGenerator(1, OperationMix.REGISTER, TABLE, 5);
        long process = chronicle.newProcess();
        ClientOperation refused = script.livenessProbe(process, 1);
        chronicle.begin(refused);
        String why =
                WorkloadRequests.applyOutcome(
                        refused, new Refusal(ErrorCode.NO_QUORUM, "no majority"), 2);
        chronicle.end(0, why, 3);
        ClientOperation lost = script.livenessProbe(process, 3);
        chronicle.begin(lost);
        chronicle.end(
                1, WorkloadRequests.applyOutcome(lost, new Outcome.Unknown("no answer"), 4), 1);

        assertThat(chronicle.entries().getFirst().reason()).contains("no majority");
        var history =
                HistorySlice.of(chronicle, io.capstan.checker.history.HistoryWorkload.KV, _ -> true)
                        .history();
        assertThat(history.outcome(0)).isEqualTo(io.capstan.checker.history.OperationOutcome.FAIL);
        assertThat(history.outcome(1)).isEqualTo(io.capstan.checker.history.OperationOutcome.INFO);
        assertThat(OutcomeCounts.of(chronicle, false)).isEqualTo(new OutcomeCounts(0, 0, 1, 1));
    }
}
