package io.capstan.sqlsim.saga;

import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaEvent;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaStep;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import java.util.Map;
import java.util.TreeMap;

/// What a client may expect of a saga, judged by its statuses and by the counters of its steps.
final class SagaLaws {
    private final ExternalWorkload.Run run;
    private final Map<String, SagaState> ends = new TreeMap<>();

    SagaLaws(ExternalWorkload.Run run) {
        this.run = run;
    }

    /// An end is final.
    void seen(SagaStatus saga) {
        if (!saga.state().hasEnded()) return;
        SagaState first = ends.computeIfAbsent(saga.id(), _ -> saga.state());
        require(first == saga.state(), saga, "had ended as " + first);
    }

    void requireStored(String id, boolean isFound) {
        if (!isFound)
            run.violations().report(ViolationCollector.LOST_WRITE, "saga " + id + " has vanished");
    }

    /// Call it when no request is on its way any more.
    void judge(SagaDefinition definition, SagaStatus saga, Map<String, Long> counters) {
        seen(saga);
        for (SagaStep step : definition.steps()) {
            long done = counters.getOrDefault(saga.id() + "/" + step.name() + "/do", 0L);
            long undone = counters.getOrDefault(saga.id() + "/" + step.name() + "/undo", 0L);
            require(
                    saga.state() == SagaState.DONE
                            ? done == 1 && undone == 0
                            : done <= 1 && undone == done,
                    saga,
                    "has done " + step.name() + " " + done + " times, and undone it " + undone);
            if (undone > 0) run.marks().accept(SagaWorkload.Mark.STEP_COMPENSATED);
            step.after().forEach(earlier -> checkOrder(saga, earlier, step.name()));
        }
        markCoverage(saga);
    }

    private void checkOrder(SagaStatus saga, String earlier, String later) {
        boolean isUndoing = false;
        for (SagaEvent event : saga.timeline()) {
            isUndoing |=
                    event.step().equals(earlier)
                            && event.kind() == SagaEvent.Kind.COMPENSATION_STARTED;
            require(
                    !isUndoing || !event.step().equals(later),
                    saga,
                    "compensated " + earlier + " before " + later + " was undone");
        }
    }

    private void markCoverage(SagaStatus saga) {
        run.marks().accept(SagaWorkload.Mark.valueOf("SAGA_" + saga.state()));
        for (SagaEvent event : saga.timeline())
            if (event.kind() == SagaEvent.Kind.TAKEN_OVER || event.kind() == SagaEvent.Kind.PAUSED)
                run.marks().accept(SagaWorkload.Mark.valueOf("SAGA_" + event.kind()));
    }

    private void require(boolean holds, SagaStatus saga, String otherwise) {
        if (holds) return;
        StringBuilder story =
                new StringBuilder(
                        "saga " + saga.id() + " is " + saga.state() + " and " + otherwise);
        for (SagaEvent event : saga.timeline()) story.append("\n  ").append(event);
        run.violations().report(ViolationCollector.SAGA, story.toString());
    }
}
