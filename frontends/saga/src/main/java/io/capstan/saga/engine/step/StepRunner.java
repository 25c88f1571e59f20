package io.capstan.saga.engine.step;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClientRuntime;
import io.capstan.client.saga.InvalidSagaException;
import io.capstan.client.saga.KeyOperation;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.Template;
import io.capstan.core.field.Fields;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.saga.engine.port.HttpAnswer;
import io.capstan.saga.engine.port.HttpCaller;
import io.capstan.saga.engine.port.SagaPorts;
import io.capstan.saga.engine.rules.Attempt;
import io.capstan.saga.engine.rules.AttemptOutcome;
import io.capstan.saga.engine.rules.AttemptOutcome.Kind;
import io.capstan.saga.store.Lease;
import io.capstan.saga.store.SagaId;
import io.capstan.saga.store.SagaPlan;
import io.capstan.saga.store.SagaTable;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Runs the attempts of all sagas of a node. A service that hangs delays only the requests to
/// itself, and holds no thread.
public final class StepRunner {
    /// Further database steps wait.
    private static final int MAX_TRANSACTIONS = 32;

    /// Further requests to that host wait.
    private static final int MAX_REQUESTS_PER_HOST = 64;

    /// An attempt of a database step that takes longer fails.
    private static final Duration TRANSACTION_TIME = Duration.ofSeconds(30);

    private final ClientRuntime runtime;
    private final HttpCaller http;
    private final KeyValueSteps keyValues;
    private final SqlSteps sql;
    private final Lanes transactions;
    private final Lanes requests;

    public StepRunner(CapstanClient client, SagaTable sagas, SagaPorts ports) {
        runtime = client.runtime();
        http = ports.http();
        keyValues = new KeyValueSteps(client, sagas, ports.grants());
        sql = new SqlSteps(runtime, ports.sql());
        transactions = new Lanes(ports.threads(), MAX_TRANSACTIONS);
        requests = new Lanes(ports.threads(), MAX_REQUESTS_PER_HOST);
    }

    /// Does not wait. `then` gets the outcome once, on any thread.
    public void start(Attempt attempt, Consumer<AttemptOutcome> then) {
        long queuedNanos = runtime.monotonicNanos();
        if (attempt.action() instanceof SagaAction.Http request)
            requests.start(
                    HttpSteps.origin(request).toString(),
                    release -> {
                        Consumer<AttemptOutcome> end = then.andThen(_ -> release.run());
                        guard(() -> send(attempt, request, queuedNanos, end), end);
                    });
        else
            transactions.run(
                    SagaId.parse(attempt.plan().id()).database(),
                    () -> guard(() -> then.accept(transact(attempt, queuedNanos)), then));
    }

    /// See [HttpCaller#mayRetry].
    public boolean mayRetry(SagaAction action) {
        return !(action instanceof SagaAction.Http request)
                || http.mayRetry(HttpSteps.origin(request));
    }

    /// A defect must not leave the saga waiting for an outcome.
    private static void guard(Runnable work, Consumer<AttemptOutcome> then) {
        try {
            work.run();
        } catch (StepFailure failure) {
            then.accept(failure.outcome());
        } catch (InvalidSagaException invalid) {
            then.accept(Kind.DENIED.because(String.valueOf(invalid.getMessage())));
        } catch (OutOfMemoryError | StackOverflowError error) {
            // What the attempt held is garbage by now, so the node can go on.
            then.accept(Kind.UNKNOWN.because(exhaustion(error)));
        } catch (RuntimeException | AssertionError defect) {
            then.accept(Kind.UNKNOWN.because("internal error: " + defect));
            throw defect;
        }
    }

    private static String exhaustion(VirtualMachineError error) {
        return error instanceof OutOfMemoryError ? "out of memory" : "stack depth limit exceeded";
    }

    private AttemptOutcome transact(Attempt attempt, long queuedNanos) {
        Duration time = timeFor(attempt, TRANSACTION_TIME, queuedNanos);
        if (attempt.task() == Attempt.Task.INQUIRY) return keyValues.run(attempt, List.of(), time);
        return switch (attempt.action()) {
            case SagaAction.Transaction all -> keyValues.run(attempt, all.operations(), time);
            case SagaAction.Sql statements -> sql.run(attempt, statements, time);
            case SagaAction.Http _ ->
                    throw new IllegalStateException("a request is no transaction");
        };
    }

    private void send(
            Attempt attempt,
            SagaAction.Http request,
            long queuedNanos,
            Consumer<AttemptOutcome> then) {
        URI origin = allowedOrigin(request);
        Duration time = timeFor(attempt, request.timeout(), queuedNanos);
        var _ =
                http.send(HttpSteps.call(attempt, request, time))
                        .exceptionally(defect -> new HttpAnswer.Unknown(defect.toString()))
                        .thenAccept(
                                answer -> then.accept(HttpSteps.outcome(attempt, origin, answer)));
    }

    private URI allowedOrigin(SagaAction.Http request) {
        URI origin = HttpSteps.origin(request);
        Optional<String> refusal = http.refusal(origin);
        if (refusal.isPresent()) throw StepFailure.denied(refusal.get());
        return origin;
    }

    private Duration timeFor(Attempt attempt, Duration longest, long queuedNanos) {
        long waitedNanos = runtime.monotonicNanos() - queuedNanos;
        Duration left = attempt.timeLeft().map(it -> it.minusNanos(waitedNanos)).orElse(longest);
        if (left.toMillis() < 1) throw new StepFailure(Kind.FAILED, "its deadline has passed");
        return Collections.min(List.of(left, longest));
    }

    /// Throws a `CapstanException` if an action or a compensation could not run now. It changes
    /// nothing. `plansSql` costs a session for each SQL step.
    public void check(SagaPlan plan, boolean plansSql) {
        for (int step = 0; step < plan.definition().steps().size(); step++) {
            check(plan, step, Attempt.Task.ACTION, plansSql);
            if (plan.step(step).compensation().isPresent())
                check(plan, step, Attempt.Task.COMPENSATION, plansSql);
        }
    }

    private void check(SagaPlan plan, int step, Attempt.Task task, boolean plansSql) {
        SagaValue.Fields none = SagaValue.Fields.NONE;
        try {
            check(
                    new Attempt(
                            plan,
                            new Lease(0, 0),
                            step,
                            task,
                            none,
                            false,
                            false,
                            Optional.empty()),
                    plansSql);
        } catch (StepFailure | InvalidSagaException failure) {
            boolean isTemporary =
                    failure instanceof StepFailure it && it.outcome().kind() == Kind.FAILED;
            Fields place =
                    (failure instanceof StepFailure it ? it.place() : Fields.NONE)
                            .with(Refusal.SAGA_STEP, plan.step(step).name());
            throw CapstanException.refused(
                    new Refusal(
                            isTemporary ? ErrorCode.NOT_READY : ErrorCode.INVALID_SAGA,
                            "step "
                                    + plan.step(step).name()
                                    + (task == Attempt.Task.ACTION
                                            ? ": "
                                            : ": in its compensation: ")
                                    + failure.getMessage(),
                            task == Attempt.Task.ACTION
                                    ? place
                                    : place.with(Refusal.IN_COMPENSATION, true)));
        }
    }

    private void check(Attempt attempt, boolean plansSql) {
        var values = new Values(attempt.plan(), attempt.step(), attempt.results());
        List<Template.Reference> references = attempt.action().references();
        references.stream().filter(Template.Reference::isInput).forEach(values::find);
        boolean hasAllValues = references.stream().noneMatch(Template.Reference::isResult);
        String owner = attempt.plan().owner();
        switch (attempt.action()) {
            case SagaAction.Transaction all -> {
                keyValues.check(owner, all.operations());
                for (KeyOperation operation : all.operations())
                    if (hasAllValues && operation instanceof KeyOperation.Add add)
                        KeyOperations.number(values, add.amount());
            }
            case SagaAction.Sql statements -> {
                try {
                    if (plansSql) sql.check(owner, statements, TRANSACTION_TIME);
                } catch (OutOfMemoryError | StackOverflowError error) {
                    throw StepFailure.denied(exhaustion(error));
                }
            }
            case SagaAction.Http request -> {
                allowedOrigin(request);
                if (hasAllValues) HttpSteps.call(attempt, request, request.timeout());
            }
        }
    }

    public void close() {
        transactions.close();
        requests.close();
    }
}
