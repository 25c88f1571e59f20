package io.capstan.dynamo.store;

import io.capstan.dynamo.value.ApiException;
import io.capstan.serving.cluster.GatewayLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A value or an exception that arrives later, on the event loop. It has one consumer.
public final class Deferred<T> {
    /// The value of a step that has none.
    public enum Done {
        DONE
    }

    private @Nullable T value;
    private @Nullable RuntimeException failure;
    private @Nullable Runnable consumer;

    public static <T> Deferred<T> of(T value) {
        Deferred<T> result = new Deferred<>();
        result.value = value;
        return result;
    }

    public static Deferred<Done> done() {
        return of(Done.DONE);
    }

    /// Runs a step; what it throws becomes the result.
    public static <T> Deferred<T> from(Supplier<Deferred<T>> step) {
        try {
            return step.get();
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            Deferred<T> result = new Deferred<>();
            result.failure =
                    e instanceof RuntimeException thrown ? thrown : new IllegalStateException(e);
            return result;
        }
    }

    /// Computes on another thread.
    public static <T> Deferred<T> offload(GatewayLoop loop, Supplier<T> work) {
        Deferred<T> result = new Deferred<>();
        loop.offload(work, result::complete, result::fail);
        return result;
    }

    /// Only the first value or failure counts.
    void complete(T result) {
        if (isDone()) return;
        value = result;
        if (consumer != null) consumer.run();
    }

    void fail(RuntimeException why) {
        if (isDone()) return;
        failure = why;
        if (consumer != null) consumer.run();
    }

    private boolean isDone() {
        return value != null || failure != null;
    }

    public void whenDone(Consumer<T> onValue, Consumer<RuntimeException> onFailure) {
        if (value != null) onValue.accept(value);
        else if (failure != null) onFailure.accept(failure);
        else consumer = () -> whenDone(onValue, onFailure);
    }

    public <U> Deferred<U> then(Function<T, Deferred<U>> next) {
        Deferred<U> result = new Deferred<>();
        whenDone(
                found -> from(() -> next.apply(found)).whenDone(result::complete, result::fail),
                result::fail);
        return result;
    }

    public <U> Deferred<U> map(Function<T, U> next) {
        return then(found -> of(next.apply(found)));
    }

    /// Runs `cleanUp` when this has ended in any way, before its result goes on.
    Deferred<T> always(Runnable cleanUp) {
        Deferred<T> result = new Deferred<>();
        whenDone(
                found -> {
                    cleanUp.run();
                    result.complete(found);
                },
                why -> {
                    cleanUp.run();
                    result.fail(why);
                });
        return result;
    }

    /// Handles an error of the API. Other exceptions are defects, and pass.
    public Deferred<T> recover(Function<ApiException, Deferred<T>> handler) {
        Deferred<T> result = new Deferred<>();
        whenDone(
                result::complete,
                why -> {
                    if (why instanceof ApiException error)
                        from(() -> handler.apply(error)).whenDone(result::complete, result::fail);
                    else result.fail(why);
                });
        return result;
    }

    /// Runs a step for all items at once. It ends when all have ended, with the first failure if
    /// there is one.
    public static <I, T> Deferred<List<T>> all(Collection<I> items, Function<I, Deferred<T>> step) {
        List<Deferred<T>> steps = items.stream().map(item -> from(() -> step.apply(item))).toList();
        Deferred<List<T>> result = new Deferred<>();
        int[] left = {steps.size() + 1};
        Runnable ended =
                () -> {
                    if (--left[0] > 0) return;
                    List<T> values = new ArrayList<>();
                    for (Deferred<T> each : steps) each.whenDone(values::add, result::fail);
                    result.complete(values);
                };
        for (Deferred<T> each : steps) each.whenDone(_ -> ended.run(), _ -> ended.run());
        ended.run();
        return result;
    }

    /// Repeats a step until it gives true. Unlike recursion, this needs no stack for past rounds.
    public static Deferred<Done> until(Supplier<Deferred<Boolean>> step) {
        Deferred<Done> result = new Deferred<>();
        runRounds(step, result);
        return result;
    }

    private static void runRounds(Supplier<Deferred<Boolean>> step, Deferred<Done> result) {
        Deferred<Boolean> round = from(step);
        while (Boolean.FALSE.equals(round.value)) round = from(step);
        round.whenDone(
                isLast -> {
                    if (isLast) result.complete(Done.DONE);
                    else runRounds(step, result);
                },
                result::fail);
    }
}
