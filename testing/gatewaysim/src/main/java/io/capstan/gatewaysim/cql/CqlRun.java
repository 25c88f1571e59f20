package io.capstan.gatewaysim.cql;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.random.Randomness;
import io.capstan.cql.CqlGateway;
import io.capstan.cql.store.Level;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.gateway.GatewayNodes;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// What the programs of one run share: the gateways, and where violations go. Statements go to
/// random nodes, and nobody repeats them.
final class CqlRun {
    /// In some runs, deletions are purged within the run.
    static final Duration SHORT_VERSION_AGE = Duration.ofSeconds(6);

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final List<Integer> EXPECTED_ERRORS =
            List.of(CqlCall.UNAVAILABLE, CqlCall.OVERLOADED, CqlCall.BOOTSTRAPPING);

    private static final List<String> SIZE_ERRORS =
            List.of("Batch too large", "a row would have more than");

    final GatewayNodes gateways;
    private final ExternalWorkload.Run run;
    private final Randomness random;
    private final boolean purgesSoon;
    private boolean hasSchema;

    CqlRun(ExternalWorkload.Run run, Randomness random) {
        this.run = run;
        this.random = random;
        purgesSoon = random.chance(0.4);
        gateways =
                new GatewayNodes(
                        run.world(),
                        GatewayKind.CQL,
                        node -> new CqlGateway(node, maxRowBytes() / 2),
                        random.stream("gateways"),
                        defect ->
                                report(
                                        ViolationCollector.DEFECT,
                                        "a gateway threw "
                                                + defect
                                                + " at "
                                                + List.of(defect.getStackTrace())));
    }

    void execute(Level level, String text, Consumer<Answer> then) {
        List<Integer> serving = gateways.serving();
        if (serving.isEmpty())
            later(() -> then.accept(new Answer.Refused(CqlCall.UNAVAILABLE, "no gateway serves")));
        else executeOn(random.pick(serving), level, text, then);
    }

    void executeOnAll(Level level, String text, Consumer<List<Answer>> then) {
        List<Integer> serving = gateways.serving();
        List<Answer> answers = new ArrayList<>();
        if (serving.isEmpty()) then.accept(answers);
        for (int place : serving)
            executeOn(
                    place,
                    level,
                    text,
                    answer -> {
                        answers.add(answer);
                        if (answers.size() == serving.size()) then.accept(answers);
                    });
    }

    private void executeOn(int place, Level level, String text, Consumer<Answer> then) {
        long start = now();
        CqlCall call =
                new CqlCall(
                        gateways.connect(place),
                        level,
                        text,
                        answer -> {
                            run.world()
                                    .logEvent(
                                            place,
                                            text
                                                    + " at "
                                                    + level
                                                    + " after "
                                                    + (now() - start) / 1_000_000
                                                    + " ms: "
                                                    + answer);
                            if (answer instanceof Answer.Unknown)
                                mark(CqlPlan.Mark.OUTCOME_UNKNOWN);
                            if (answer instanceof Answer.Refused(int code, String message)) {
                                if (code == CqlCall.UNAVAILABLE) mark(CqlPlan.Mark.UNAVAILABLE);
                                if (hasSchema && !isExpected(text, code, message))
                                    report(
                                            ViolationCollector.DEFECT,
                                            text + " got the error " + code + ": " + message);
                            }
                            if (hasSchema) count(text, answer);
                            then.accept(answer);
                        });
        after(PATIENCE, call::abandon);
        call.start();
    }

    private static boolean isExpected(String statement, int code, String message) {
        if (code != CqlCall.INVALID) return EXPECTED_ERRORS.contains(code);
        boolean isTooLarge =
                statement.contains(LoggedBatches.NOTES)
                        && SIZE_ERRORS.stream().anyMatch(message::startsWith);
        return isTooLarge || message.matches(".*disk.* full.*");
    }

    private void count(String text, Answer answer) {
        ClientOperation.Result result =
                switch (answer) {
                    case Answer.Rows _ -> ClientOperation.Result.OK;
                    case Answer.Refused _ -> ClientOperation.Result.REFUSED;
                    case Answer.Unknown _ -> ClientOperation.Result.UNKNOWN;
                };
        run.counts().transactionEnded(text.startsWith("SELECT"), result, true);
    }

    void schemaCreated() {
        hasSchema = true;
    }

    void later(Runnable task) {
        after(PAUSE, task);
    }

    void after(Duration delay, Runnable task) {
        run.world().scheduler().at(now() + delay.toNanos(), task);
    }

    long now() {
        return run.world().now();
    }

    Randomness random() {
        return random;
    }

    int maxRowBytes() {
        return run.world().options().replication().maxCellRowBytes();
    }

    boolean purgesSoon() {
        return purgesSoon;
    }

    void mark(CqlPlan.Mark mark) {
        run.marks().accept(mark);
    }

    void report(String law, String story) {
        run.violations().report(law, story);
    }
}
