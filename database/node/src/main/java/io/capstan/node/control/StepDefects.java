package io.capstan.node.control;

import io.capstan.core.Invariant;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.JobStep;
import io.capstan.node.control.job.Jobs;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Keeps a defect in a job's step from ending its node, and then each node that takes the job over.
///
/// A step that throws is tried once more. Then its job is paused, and says why. A job that is being
/// undone has no paused state, so it shows the reason and goes on trying.
final class StepDefects {
    private static final int MAX_DEFECTS = 2;
    private static final int MAX_REASON_CHARACTERS = 300;

    /// `count`: how many steps have thrown since the job was last paused.
    private record Defects(int count, String last) {}

    private final Catalog catalog;
    private final SortedMap<Long, Defects> byJob = new TreeMap<>();

    StepDefects(Catalog catalog) {
        this.catalog = catalog;
    }

    /// What the job does next: the step that `next` computes, unless that is defective.
    JobStep stepOf(Job job, Supplier<JobStep> next) {
        Defects earlier = byJob.get(job.id());
        if (earlier != null && earlier.count() >= MAX_DEFECTS && !job.isUndoing())
            return pause(job, earlier.last());
        return attempt(next, () -> List.of(job))
                .orElseGet(() ->
                        new JobStep.Wait(
                                earlier == null
                                        ? job.note()
                                        : JobNote.of(
                                                "a step keeps failing with " + earlier.last())));
    }

    /// Empty if the work has thrown, which counts against each of the `suspects`.
    <T> Optional<T> attempt(Supplier<T> work, Supplier<List<Job>> suspects) {
        try {
            return Optional.of(work.get());
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError defect) {
            for (Job job : suspects.get())
                byJob.merge(
                        job.id(),
                        new Defects(1, describe(defect)),
                        (earlier, next) -> new Defects(earlier.count() + 1, next.last()));
            return Optional.empty();
        }
    }

    private static String describe(Throwable defect) {
        String text =
                defect
                        + Stream.of(defect.getStackTrace())
                                .filter(frame -> frame.getClassName().startsWith("io.capstan.node"))
                                .findFirst()
                                .map(frame -> " at " + frame)
                                .orElse("");
        return text.substring(0, Math.min(text.length(), MAX_REASON_CHARACTERS));
    }

    /// A copy that stops must not keep its table's writers waiting.
    private JobStep pause(Job job, String defect) {
        List<TableCopy> copies = catalog.copies().of(job).stream().toList();
        return new JobStep.Write(
                job.withState(Job.State.PAUSED)
                        .with(
                                JobNote.blocked(
                                        "a step failed twice with "
                                                + defect
                                                + "; try again with capstan job resume "
                                                + job.id())),
                copies.stream()
                        .<Condition>map(copy -> SystemTableRequests.unchanged(catalog, copy.key()))
                        .toList(),
                copies.stream()
                        .<Mutation>map(copy -> copy.at(TableCopy.Stage.COPYING).put())
                        .toList());
    }

    /// A job that is resumed begins without defects.
    void forgetStoppedJobs() {
        byJob.keySet()
                .removeIf(id ->
                        Jobs.byId(catalog, id)
                                .filter(job -> !job.hasEnded() && job.state() != Job.State.PAUSED)
                                .isEmpty());
    }

    boolean isEmpty() {
        return byJob.isEmpty();
    }

    /// A node survives them, but a simulation must report them.
    void checkInvariants() {
        Invariant.check(isEmpty(), "steps of jobs have thrown: %s", byJob);
    }
}
