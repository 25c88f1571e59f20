package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PromiseTest {
    private final Promise<Integer> promise = new Promise<>();
    private final List<Object> seen = new ArrayList<>();

    @Test
    void everyConsumerGetsOnlyTheFirstResultInOrder() {
        promise.always(() -> seen.add("cleaned")).whenDone(seen::add);
        promise.map(value -> value + 1).whenDone(seen::add);
        promise.complete(1);
        promise.complete(5);
        promise.fail(new IllegalStateException());
        assertThat(seen).containsExactly("cleaned", 1, 2);
    }

    @Test
    void aDefectPassesTheHandlersOfExpectedFailuresAndIsThrown() {
        promise.map(value -> 1 / value)
                .recover(RequestFailure.class, unused -> Promise.of(0))
                .whenDone(seen::add, RequestFailure.class, seen::add);
        assertThatThrownBy(() -> promise.complete(0)).isInstanceOf(ArithmeticException.class);
        assertThat(seen).isEmpty();
    }

    @Test
    void allWaitsForTheOthersAfterAFailure() {
        var failure = new IllegalStateException();
        Promise.all(List.of(Promise.<Integer>failed(failure), promise), each -> each)
                .whenDone(seen::add, seen::add);
        assertThat(seen).isEmpty();
        promise.complete(1);
        assertThat(seen).containsExactly(failure);
    }

    @Test
    void roundsThatDoNotWaitNeedNoStack() {
        int[] rounds = {0};
        Promise.until(() -> Promise.of(++rounds[0] == 200_000)).whenDone(seen::add);
        assertThat(seen).hasSize(1);
    }

    @Test
    void aGuardedStepFailsAnOpenPromiseAndHidesNothingAfterwards() {
        var defect = new IllegalStateException("a defect");
        Promise<String> whole = new Promise<>();
        Consumer<String> step =
                whole.guard(unused -> {
                    throw defect;
                });

        step.accept("first page");

        assertThatThrownBy(() -> whole.whenDone(unused -> {})).isSameAs(defect);
        assertThatThrownBy(() -> step.accept("second page")).isSameAs(defect);
    }
}
