package io.capstan.verify.live;

import io.capstan.checker.history.EventType;
import io.capstan.checker.history.Value;
import io.capstan.client.net.CapstanException;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.transaction.Isolation;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.live.wire.WireFailure;
import io.capstan.verify.transaction.TransactionHistory;
import io.capstan.verify.transaction.TransactionWorkload;
import io.capstan.verify.transaction.TransactionWorkload.Program;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// A client that runs one transaction at a time. After an unknown outcome it continues as a new
/// process.
///
/// Each transaction is recorded twice: with its steps for the checkers, and as one read or write of
/// its group of keys for the report's counts and time line.
final class TransactionLoop implements WorkloadClient {
    private static final long MAX_PAUSE_MILLIS = 25;
    private static final long RETRY_MILLIS = 50;
    private static final double READ_ONLY_SHARE = 0.4;
    private static final double LINEARIZABLE_SHARE = 0.25;
    private static final int MAX_SHOWN_CHARACTERS = 64;

    private final int number;
    private final TransactionRunner runner;
    private final LiveWorkload.RunContext run;
    private final TransactionWorkload workload;
    private final TransactionHistory history;
    private final LongSupplier unique;
    private final Randomness random;
    private long process;

    /// All clients share `history`, and use it under its monitor.
    TransactionLoop(
            int number,
            TransactionRunner runner,
            LiveWorkload.RunContext run,
            TransactionWorkload workload,
            TransactionHistory history,
            LongSupplier unique) {
        this.number = number;
        this.runner = runner;
        this.run = run;
        this.workload = workload;
        this.history = history;
        this.unique = unique;
        this.random = new Randomness(run.seed()).stream("client " + number);
        this.process = run.recorder().newProcess();
    }

    @Override
    public void work() throws InterruptedException {
        while (!run.recorder().isFull()
                && !run.stop().await(random.below(MAX_PAUSE_MILLIS), TimeUnit.MILLISECONDS))
            performNext(random.chance(READ_ONLY_SHARE));
    }

    @Override
    public boolean isServedWithin(Duration time) throws InterruptedException {
        return succeedsWithin(time, () -> performNext(false));
    }

    @Override
    public Optional<String> findUnreadableKey(List<String> groups, Duration time)
            throws InterruptedException {
        for (String group : groups)
            if (!succeedsWithin(time, () -> perform(workload.readAll(group), true)))
                return Optional.of(group);
        return Optional.empty();
    }

    private boolean succeedsWithin(Duration time, BooleanSupplier attempt)
            throws InterruptedException {
        long until = run.recorder().now() + time.toNanos();
        while (run.recorder().now() < until) {
            if (attempt.getAsBoolean()) return true;
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
        return false;
    }

    private boolean performNext(boolean readOnly) {
        boolean hasCurrentReads =
                workload.isolation() == Isolation.SERIALIZABLE
                        && (!readOnly || random.chance(LINEARIZABLE_SHARE));
        return perform(
                workload.next(random, readOnly, run.recorder().now(), unique), hasCurrentReads);
    }

    private boolean perform(Program program, boolean hasCurrentReads) {

        OperationRecorder.StartedOperation begun =
                run.recorder().begin(now -> summary(program, now));
        record(EventType.INVOKE, program, program.argument(), hasCurrentReads);
        AtomicInteger runs = new AtomicInteger();
        try {
            Value result =
                    runner.run(
                            program,
                            hasCurrentReads,
                            rows -> {
                                runs.incrementAndGet();
                                return program.body().apply(rows);
                            });
            record(EventType.OK, program, result, hasCurrentReads);
            run.recorder()
                    .end(
                            begun,
                            ClientOperation.Result.OK,
                            Optional.of(shown(result)),
                            "",
                            runs.get());
            return true;
        } catch (CapstanException e) {
            run.recorder().end(begun, outcomeOf(e), runs.get());
        } catch (WireFailure e) {
            run.recorder().end(begun, e);
        }
        boolean isUnknown = begun.operation().result() == ClientOperation.Result.UNKNOWN;
        record(
                isUnknown ? EventType.INFO : EventType.FAIL,
                program,
                program.argument(),
                hasCurrentReads);
        if (isUnknown) process = run.recorder().newProcess();
        return false;
    }

    private void record(EventType type, Program program, Value value, boolean hasCurrentReads) {
        synchronized (history) {
            history.add(
                    process,
                    type,
                    program.function(),
                    value,
                    run.recorder().now(),
                    hasCurrentReads);
        }
    }

    private ClientOperation summary(Program program, long now) {
        return new ClientOperation(
                number,
                process,
                program.isReadOnly() ? ClientOperation.Kind.GET : ClientOperation.Kind.PUT,
                RunHistory.TABLE,
                program.group(),
                Optional.empty(),
                Optional.of(shown(program.argument())),
                Consistency.LINEARIZABLE,
                now);
    }

    private static String shown(Value value) {
        String text = value.toString();
        return text.substring(0, Math.min(text.length(), MAX_SHOWN_CHARACTERS));
    }

    private static NodeOutcome outcomeOf(CapstanException failure) {
        String reason = String.valueOf(failure.getMessage()).replaceFirst("^[^:]*: ", "");
        return failure.code()
                .<NodeOutcome>map(code -> new Refusal(code, reason))
                .orElseGet(() -> new Outcome.Unknown(reason));
    }

    @Override
    public void close() {
        runner.close();
    }
}
