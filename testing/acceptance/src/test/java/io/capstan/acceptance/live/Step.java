package io.capstan.acceptance.live;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.MethodOrdererContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/// A test of a [LiveFixture] that builds on those with lower numbers. After a failure the later
/// steps are skipped.
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@interface Step {
    int value();

    /// Orders the steps, and prints the nodes' logs after the one that fails.
    final class Sequence implements MethodOrderer, TestWatcher, ExecutionCondition {
        private boolean hasEnded;

        @Override
        public void orderMethods(MethodOrdererContext context) {
            context.getMethodDescriptors()
                    .sort(
                            Comparator.comparingInt(method ->
                                    method.findAnnotation(Step.class).map(Step::value).orElse(0)));
        }

        @Override
        public void testFailed(ExtensionContext test, @Nullable Throwable cause) {
            testAborted(test, cause);
            ((LiveFixture) test.getRequiredTestInstance()).cluster.printLogs();
        }

        @Override
        public void testAborted(ExtensionContext test, @Nullable Throwable cause) {
            hasEnded |= test.getRequiredTestMethod().isAnnotationPresent(Step.class);
        }

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext test) {
            return hasEnded
                    ? ConditionEvaluationResult.disabled("an earlier step has not passed")
                    : ConditionEvaluationResult.enabled("all earlier steps have passed");
        }
    }
}
