package io.capstan.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A value or an exception that arrives later, for one thread at a time. It stands in for
/// `CompletableFuture`, which code that the simulator runs must not use.
///
/// Invariants
/// 1. Only the first value or failure counts. Every consumer gets it, in the order of their
///    arrival.
/// 2. What a step throws becomes the failure of its result. So every chain must end in `whenDone`,
///    which catches nothing.
public final class Promise<T> {
    /// The value of a step that has none.
    public enum Nothing {
        NOTHING
    }

    private @Nullable T value;
    private @Nullable RuntimeException failure;
    private @Nullable Runnable consumer;

    public static <T> Promise<T> of(T value) {
        Promise<T> result = new Promise<>();
        result.value = value;
        return result;
    }

    public static Promise<Nothing> done() {
        return of(Nothing.NOTHING);
    }

    public static <T> Promise<T> failed(RuntimeException why) {
        Promise<T> result = new Promise<>();
        result.failure = why;
        return result;
    }

    /// Runs a step; what it throws becomes the result.
    public static <T> Promise<T> from(Supplier<Promise<T>> step) {
        return run(Supplier::get, step);
    }

    private static <I, T> Promise<T> run(Function<I, Promise<T>> step, I input) {
        try {
            return step.apply(input);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            return failed(asFailure(e));
        }
    }

    private static RuntimeException asFailure(Throwable thrown) {
        return thrown instanceof RuntimeException e ? e : new IllegalStateException(thrown);
    }

    public void complete(T result) {
        if (isDone()) return;
        value = result;
        if (consumer != null) consumer.run();
    }

    public void fail(RuntimeException why) {
        if (isDone()) return;
        failure = why;
        if (consumer != null) consumer.run();
    }

    private boolean isDone() {
        return value != null || failure != null;
    }

    /// For a promise that only a defect can fail. That is thrown.
    public void whenDone(Consumer<T> onValue) {
        whenDone(
                onValue,
                why -> {
                    throw why;
                });
    }

    public void whenDone(Consumer<T> onValue, Consumer<RuntimeException> onFailure) {
        if (isDone()) whenDone(onValue, RuntimeException.class, onFailure);
        else addConsumer(() -> whenDone(onValue, onFailure));
    }

    /// A failure that is not `expected` is a defect, and is thrown.
    public <E extends RuntimeException> void whenDone(
            Consumer<T> onValue, Class<E> expected, Consumer<E> onFailure) {
        if (value != null) onValue.accept(value);
        else if (failure == null) addConsumer(() -> whenDone(onValue, expected, onFailure));
        else if (expected.isInstance(failure)) onFailure.accept(expected.cast(failure));
        else if (failure.getCause() instanceof VirtualMachineError error) throw error;
        else throw failure;
    }

    /// For a consumer that works towards this promise: what it throws fails the promise, if that is
    /// still open.
    public <I> Consumer<I> guard(Consumer<I> step) {
        return input -> {
            try {
                step.accept(input);
            } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
                if (isDone()) throw e;
                fail(asFailure(e));
            }
        };
    }

    private void addConsumer(Runnable next) {
        Runnable earlier = consumer;
        consumer =
                earlier == null
                        ? next
                        : () -> {
                            earlier.run();
                            next.run();
                        };
    }

    public <U> Promise<U> then(Function<T, Promise<U>> next) {
        if (value != null) return run(next, value);
        Promise<U> result = new Promise<>();
        thenInto(next, result);
        return result;
    }

    private <U> void thenInto(Function<T, Promise<U>> next, Promise<U> result) {
        if (value != null) run(next, value).passTo(result);
        else if (failure != null) result.fail(failure);
        else addConsumer(() -> thenInto(next, result));
    }

    private void passTo(Promise<T> other) {
        if (value != null) other.complete(value);
        else if (failure != null) other.fail(failure);
        else addConsumer(() -> passTo(other));
    }

    public <U> Promise<U> map(Function<T, U> next) {
        Promise<U> result = new Promise<>();
        mapInto(next, result);
        return result;
    }

    private <U> void mapInto(Function<T, U> next, Promise<U> result) {
        if (value != null) result.completeWith(next, value);
        else if (failure != null) result.fail(failure);
        else addConsumer(() -> mapInto(next, result));
    }

    private <I> void completeWith(Function<I, T> step, I input) {
        T result;
        try {
            result = step.apply(input);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            fail(asFailure(e));
            return;
        }
        complete(result);
    }

    /// Handles the failures of one type. Others pass.
    public <E extends RuntimeException> Promise<T> recover(
            Class<E> type, Function<E, Promise<T>> handler) {
        Promise<T> result = new Promise<>();
        whenDone(
                result::complete,
                why -> {
                    if (type.isInstance(why)) run(handler, type.cast(why)).passTo(result);
                    else result.fail(why);
                });
        return result;
    }

    /// Runs `cleanUp` when this has ended in any way, before its result goes on.
    public Promise<T> always(Runnable cleanUp) {
        whenDone(unused -> cleanUp.run(), unused -> cleanUp.run());
        return this;
    }

    /// This result, but not before `other` has ended too. Its failure counts only if this has none.
    public Promise<T> together(Promise<?> other) {
        Promise<T> result = new Promise<>();
        other.whenDone(
                unused -> passTo(result),
                why -> whenDone(unused -> result.fail(why), result::fail));
        return result;
    }

    /// Runs a step for all items at once. It ends when all have ended, with the failure of the
    /// first item that has one.
    public static <I, T> Promise<List<T>> all(Collection<I> items, Function<I, Promise<T>> step) {
        List<Promise<T>> steps = items.stream().map(item -> run(step, item)).toList();
        Promise<List<T>> result = new Promise<>();
        int[] left = {steps.size() + 1};
        Runnable ended =
                () -> {
                    if (--left[0] > 0) return;
                    List<T> values = new ArrayList<>();
                    for (Promise<T> each : steps) each.whenDone(values::add, result::fail);
                    result.complete(values);
                };
        for (Promise<T> each : steps) each.always(ended);
        ended.run();
        return result;
    }

    /// Repeats a step until it gives a value. Unlike recursion, this needs no stack for past
    /// rounds.
    public static <T> Promise<T> repeat(Supplier<Promise<Optional<T>>> step) {
        Promise<T> result = new Promise<>();
        result.runRounds(step);
        return result;
    }

    private void runRounds(Supplier<Promise<Optional<T>>> step) {
        Promise<Optional<T>> round = from(step);
        while (round.value != null && round.value.isEmpty()) round = from(step);
        round.whenDone(
                found -> found.ifPresentOrElse(this::complete, () -> runRounds(step)), this::fail);
    }

    /// Repeats a step until it gives true.
    public static Promise<Nothing> until(Supplier<Promise<Boolean>> step) {
        return repeat(() ->
                step.get().map(isLast -> isLast ? Optional.of(Nothing.NOTHING) : Optional.empty()));
    }

    /// Runs a step for each item, one after the other.
    public static <I> Promise<Nothing> forEach(Iterable<I> items, Function<I, Promise<?>> step) {
        Iterator<I> rest = items.iterator();
        return repeat(() ->
                rest.hasNext()
                        ? step.apply(rest.next()).map(unused -> Optional.empty())
                        : of(Optional.of(Nothing.NOTHING)));
    }
}
