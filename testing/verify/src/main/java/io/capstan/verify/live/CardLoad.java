package io.capstan.verify.live;

import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.recording.judge.ModeCheck;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.HistorySlice;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.judge.IncrementCheck;
import io.capstan.verify.judge.PairCheck;
import io.capstan.verify.plan.FaultKind;
import io.capstan.verify.plan.RunSettings;
import io.capstan.verify.record.FaultInterval;
import io.capstan.verify.record.OperationGenerator;
import io.capstan.verify.record.OperationMix;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Reads and writes through the protocol of another database, judged by the table's card: the
/// history by its modes, and an [AvailabilityCheck] by its promises. It holds the state of one run.
public final class CardLoad extends LiveWorkload {
    /// The nodes share this machine's clock, which they read in milliseconds.
    private static final Duration CLOCK_ERROR = Duration.ofMillis(2);

    /// Twice `clock.max_error`.
    private static final Duration FAULTY_CLOCK_ERROR = Duration.ofMillis(500);

    /// One client outwaits its node's own deadline, to test that what the node then refuses has no
    /// effect.
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(12);

    private final WireTable table;
    private final OperationMix mix;
    private final Duration clockError;
    private final Map<String, ClientOperation> pairs = new ConcurrentHashMap<>();
    private RunVerdict availability = new RunVerdict.Unknown("availability was not checked");

    public CardLoad(WireTable table, OperationMix mix, List<FaultKind> faults) {
        this.table = table;
        this.mix = mix;
        clockError = faults.contains(FaultKind.CLOCK) ? FAULTY_CLOCK_ERROR : CLOCK_ERROR;
    }

    @Override
    public Optional<WireTable> wireTable() {
        return Optional.of(table);
    }

    @Override
    CardClient client(int number, List<List<Integer>> stations, RunContext run) {
        return client(number, stations, run, ClientSessions.DEADLINE);
    }

    private CardClient client(
            int number, List<List<Integer>> stations, RunContext run, Duration timeout) {
        return new CardClient(
                number,
                table.card(),
                mode ->
                        new ModeClient(
                                new WireConnection(table, mode, stations, run.recorder(), timeout),
                                new OperationGenerator(
                                        number, mix, table.card().table(), run.seed(), mode),
                                run.recorder(),
                                pairs),
                run);
    }

    @Override
    void afterFaults(RunContext run, RunSettings settings, Consumer<FaultInterval> faults)
            throws InterruptedException {
        List<CardClient> clients =
                run.cluster().numbers().stream()
                        .map(node ->
                                client(
                                        settings.clients() + node,
                                        List.of(List.of(node)),
                                        run,
                                        node == 1 ? LONG_TIMEOUT : ClientSessions.DEADLINE))
                        .toList();
        try {
            availability =
                    new AvailabilityCheck(table, run, clients, faults).check(settings.faults());
        } finally {
            clients.forEach(CardClient::close);
        }
        if (availability instanceof RunVerdict.Valid && ExplainCheck.suits(table, run, settings))
            availability =
                    RunVerdict.ofAll(
                            Stream.of(availability, new ExplainCheck(table, run).check(faults)));
    }

    @Override
    RunVerdict check(RunHistory history, CheckLimits limits) {
        List<RunVerdict> verdicts = new ArrayList<>();
        for (AccessMode mode : table.card().modes())
            verdicts.add(
                    new ModeCheck(table.card().table(), mode, clockError).check(history, limits));
        if (!pairs.isEmpty()) verdicts.add(PairCheck.check(history));
        if (!table.card().promisesOf(Availability.Kind.INCREMENT).isEmpty())
            verdicts.add(IncrementCheck.check(history));
        verdicts.add(availability);
        return RunVerdict.ofAll(verdicts.stream());
    }

    @Override
    long requiredSuccesses(Duration duration) {
        return 1;
    }

    @Override
    public String label() {
        return mix.label() + " through " + table.frontend().word();
    }

    @Override
    public String claim() {
        return "the table's card";
    }

    /// The operations of the most usual mode, since one history has one level.
    @Override
    public void events(RunHistory history, Consumer<HistoryEvent> sink) {
        HistorySlice.events(
                history.ofKeys(ModeCheck.keyPrefix(table.card().modes().getFirst())),
                _ -> true,
                false,
                sink);
    }
}
