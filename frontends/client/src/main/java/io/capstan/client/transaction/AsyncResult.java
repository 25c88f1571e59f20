package io.capstan.client.transaction;

import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A value or a [TransactionFailure] that arrives later. It stands in for `CompletableFuture`,
/// which code that the simulator runs must not use.
public final class AsyncResult<T> {
    /// The value of a step that has none.
    public enum Nothing {
        NOTHING
    }

    private @Nullable T value;
    private @Nullable TransactionFailure failure;
    private @Nullable Runnable consumer;

    AsyncResult() {}

    public static <T> AsyncResult<T> of(T value) {
        AsyncResult<T> result = new AsyncResult<>();
        result.value = value;
        return result;
    }

    public static AsyncResult<Nothing> done() {
        return of(Nothing.NOTHING);
    }

    /// Runs a step; a failure that it throws becomes the result.
    public static <T> AsyncResult<T> from(Supplier<AsyncResult<T>> step) {
        try {
            return step.get();
        } catch (TransactionFailure e) {
            AsyncResult<T> failed = new AsyncResult<>();
            failed.failure = e;
            return failed;
        }
    }

    void complete(T result) {
        value = result;
        if (consumer != null) consumer.run();
    }

    void fail(TransactionFailure why) {
        failure = why;
        if (consumer != null) consumer.run();
    }

    public void whenDone(Consumer<T> onValue, Consumer<TransactionFailure> onFailure) {
        if (value != null) onValue.accept(value);
        else if (failure != null) onFailure.accept(failure);
        else {
            Runnable earlier = consumer;
            consumer =
                    () -> {
                        if (earlier != null) earlier.run();
                        whenDone(onValue, onFailure);
                    };
        }
    }

    public <U> AsyncResult<U> then(Function<T, AsyncResult<U>> next) {
        T known = value;
        if (known != null) return from(() -> next.apply(known));
        AsyncResult<U> result = new AsyncResult<>();
        whenDone(
                found -> from(() -> next.apply(found)).whenDone(result::complete, result::fail),
                result::fail);
        return result;
    }

    public <U> AsyncResult<U> map(Function<T, U> next) {
        AsyncResult<U> result = new AsyncResult<>();
        if (value != null) result.completeWith(next, value);
        else whenDone(found -> result.completeWith(next, found), result::fail);
        return result;
    }

    private <I> void completeWith(Function<I, T> step, I input) {
        T result;
        try {
            result = step.apply(input);
        } catch (TransactionFailure e) {
            fail(e);
            return;
        }
        complete(result);
    }

    /// This result, but not before `other` has ended too. Its failure counts only if this has none.
    AsyncResult<T> together(AsyncResult<?> other) {
        AsyncResult<T> result = new AsyncResult<>();
        other.whenDone(
                unused -> whenDone(result::complete, result::fail),
                why -> whenDone(unused -> result.fail(why), result::fail));
        return result;
    }

    /// Repeats a step until it gives a value. Unlike recursion, this needs no stack for past
    /// rounds, as long as each round waits for something.
    static <T> AsyncResult<T> repeat(Supplier<AsyncResult<Optional<T>>> step) {
        AsyncResult<T> result = new AsyncResult<>();
        result.runRound(step);
        return result;
    }

    private void runRound(Supplier<AsyncResult<Optional<T>>> step) {
        from(step)
                .whenDone(
                        found -> found.ifPresentOrElse(this::complete, () -> runRound(step)),
                        this::fail);
    }

    /// Runs a step for each item, one after the other.
    public static <I> AsyncResult<Nothing> forEach(
            Iterable<I> items, Function<I, AsyncResult<?>> step) {
        Iterator<I> rest = items.iterator();
        return repeat(() ->
                rest.hasNext()
                        ? step.apply(rest.next()).map(unused -> Optional.empty())
                        : of(Optional.of(Nothing.NOTHING)));
    }
}
