package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;
import java.util.List;

/// A long task of the cluster, as stored in the row `task/<id>`. The leader of the system group
/// runs it in steps that can be repeated, so another leader can continue at any point.
///
/// | component | meaning |
/// | --- | --- |
/// | `id` | from the counter that also numbers each [JobEntry] |
/// | `kind` | names the code that knows the steps, such as `move` |
/// | `description` | what the job does, with the names that people know |
/// | `shards` | no other job changes these until this one has ended |
/// | `data`, `step` | the arguments and how far the job has come; only its kind reads them |
/// | `automatic` | whether the cluster started the job, not a user |
/// | `cancellable` | false once the job can only go forward; it cannot be paused then either |
/// | `done`, `total` | the progress, in units of the kind; 0 of 0 if it counts nothing |
/// | `note` | what the job waits for, or why it ended; may be empty |
@Internal
public record Job(
        long id,
        String kind,
        String description,
        List<ShardId> shards,
        Bytes data,
        boolean automatic,
        State state,
        boolean cancellable,
        int step,
        long done,
        long total,
        JobNote note,
        HybridTime started,
        HybridTime updated) {

    /// The catalog stores the position of a state in this list. Those of ended jobs come last.
    public enum State {
        RUNNING,
        /// The job takes no further step, and keeps its shards.
        PAUSED,
        /// The job undoes what it has begun, and is then cancelled.
        CANCELLING,
        /// The job undoes what it has begun, and has then failed.
        FAILING,
        DONE,
        CANCELLED,
        FAILED
    }

    public Job {
        shards = List.copyOf(shards);
    }

    public boolean hasEnded() {
        return state == State.DONE || state == State.CANCELLED || state == State.FAILED;
    }

    public boolean isUndoing() {
        return state == State.CANCELLING || state == State.FAILING;
    }

    public boolean needsDecision() {
        return (state == State.RUNNING || state == State.PAUSED) && note.isBlocked();
    }

    public Job atStep(int next) {
        return with(data, state, cancellable, next, done, total, note, updated);
    }

    public Job withData(Bytes next) {
        return with(next, state, cancellable, step, done, total, note, updated);
    }

    public Job withProgress(long nowDone, long nowTotal) {
        return with(data, state, cancellable, step, nowDone, nowTotal, note, updated);
    }

    /// The note, for people.
    public String detail() {
        return note.toString();
    }

    public Job withDetail(String next) {
        return with(JobNote.of(next));
    }

    public Job with(JobNote next) {
        return with(data, state, cancellable, step, done, total, next, updated);
    }

    public Job withState(State next) {
        return with(data, next, cancellable, step, done, total, note, updated);
    }

    public Job updatedAt(HybridTime now) {
        return with(data, state, cancellable, step, done, total, note, now);
    }

    /// Must be stored before the first step that cannot be undone.
    public Job pastCancelling() {
        return with(data, state, false, step, done, total, note, updated);
    }

    public Job finished() {
        return withState(State.DONE).withProgress(total, total).withDetail("");
    }

    /// Ends the job at once; see [#failing] if it has something to undo.
    public Job failed(String why) {
        return withState(State.FAILED).withDetail(why);
    }

    public Job failing(String why) {
        return withState(State.FAILING).withDetail(why);
    }

    /// The job has undone what it had begun.
    public Job cancelled() {
        return state == State.FAILING
                ? withState(State.FAILED)
                : withState(State.CANCELLED).withDetail("");
    }

    private Job with(
            Bytes data,
            State state,
            boolean cancellable,
            int step,
            long done,
            long total,
            JobNote note,
            HybridTime updated) {
        return new Job(
                id,
                kind,
                description,
                shards,
                data,
                automatic,
                state,
                cancellable,
                step,
                done,
                total,
                note,
                started,
                updated);
    }
}
