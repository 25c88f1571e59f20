package io.capstan.node.control.job;

import io.capstan.core.catalog.Job;

/// The steps of one kind of job. The runner asks for the next step whenever the last one has been
/// answered, on whichever node leads the system group then.
///
/// A kind keeps no state: it derives each step from the job's row and the catalog. Every step must
/// be safe to repeat, and safe to arrive late, because a former leader may still be sending it.
public interface JobKind {
    /// The name under which jobs of this kind are stored.
    String name();

    /// The next step of a running job.
    JobStep next(Job job, JobContext context);

    /// A number that changes while the job gets on within one step and one unit of its progress.
    default long progressWithinStep(Job job) {
        return 0;
    }

    /// The next step of a job that is being cancelled or is failing. The last one stores
    /// [Job#cancelled].
    default JobStep undo(Job job, JobContext context) {
        return JobStep.save(job.cancelled());
    }
}
