package io.capstan.serving.job;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.job.JobCall;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.StandingJobs;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.secret.SecretUnavailable;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import java.util.ArrayList;
import java.util.List;

/// Carries out one [JobCall].
///
/// Invariants
/// 1. The owner of a new job is the user who has logged in. Only the owner and administrators
///    change it.
/// 2. A secret is sealed before it is stored, and no answer has it.
record JobCalls(JobNode node, StandingWork work, String user, JobCall call) {
    /// Each takes one of the places of unfinished jobs. Further ones are refused.
    private static final int MAX_JOBS_OF_KIND = 24;

    /// The same for an owner who is no administrator.
    private static final int MAX_JOBS_OF_USER = 4;

    /// A larger definition with its secret is refused: every checkpoint writes both again.
    private static final int MAX_DEFINITION_BYTES = 64 << 10;

    /// A page of the list ends with the job that reaches this size.
    private static final int PAGE_BYTES = 256 << 10;

    NodeOutcome outcome() {
        try {
            switch (call.action()) {
                case CREATE -> create();
                case ALTER -> alter();
                case PAUSE -> control(ControlJob.Action.PAUSE);
                case RESUME -> control(ControlJob.Action.RESUME);
                case DROP -> stored().remove(own());
                case TAKE_OVER -> takeOver();
                case LIST -> {
                    return done(page());
                }
                case ASK -> {
                    return done(List.of(row(work.answer(user, call.definition()))));
                }
            }
            return done(List.of());
        } catch (MalformedDataException | SecretUnavailable invalid) {
            return new Refusal(ErrorCode.MALFORMED, String.valueOf(invalid.getMessage()));
        } catch (CapstanException failure) {
            return failure.outcome();
        }
    }

    private void create() {
        require(
                call.name().matches("[A-Za-z0-9][A-Za-z0-9_-]{0,62}"),
                "the name of a " + call.kind() + " has 1 to 63 letters, digits, _ and -");
        List<StandingJob> others = ofKind();
        if (others.stream()
                .anyMatch(job -> job.id() == call.id() && job.name().equals(call.name()))) return;
        require(
                others.size() < MAX_JOBS_OF_KIND,
                "the cluster has " + MAX_JOBS_OF_KIND + " such jobs already; drop one");
        require(
                node.administers(user)
                        || others.stream().filter(this::mayChange).count() < MAX_JOBS_OF_USER,
                "user "
                        + user
                        + " has "
                        + MAX_JOBS_OF_USER
                        + " such jobs already; drop one, or ask an administrator");
        var job =
                new StandingJob(
                        call.kind(),
                        call.name(),
                        call.id(),
                        user,
                        Bytes.EMPTY,
                        Bytes.EMPTY,
                        0,
                        StandingJob.Checkpoint.NONE,
                        JobNote.NONE,
                        StandingJob.Growth.NONE);
        require(
                stored().add(defined(job))
                        || stored().find(job.key())
                                .filter(found -> found.id() == call.id())
                                .isPresent(),
                job.description() + " exists already; choose another name");
    }

    private void alter() {
        StandingJob job = own();
        restart(job, defined(job));
    }

    private void takeOver() {
        StandingJob job = own();
        restart(job, job.withOwner(user));
    }

    private void restart(StandingJob job, StandingJob changed) {
        if (!stored().replace(job, changed.inNextRun(node.client().runtime().wallMillis())))
            throw CapstanException.refused(
                    ErrorCode.NOT_READY, job.description() + " has just changed; retry");
    }

    private StandingJob defined(StandingJob before) {
        require(
                call.definition().length() + call.secret().length() <= MAX_DEFINITION_BYTES,
                "the options and credentials have more than " + MAX_DEFINITION_BYTES + " bytes");
        StandingJob job =
                before.withDefinition(
                        call.definition(),
                        call.secret().isEmpty()
                                ? before.secret()
                                : node.keys()
                                        .get()
                                        .seal(before.secretName(), call.secret())
                                        .encode());
        return job.with(work.prepare(job, node.secretOf(job)), JobNote.NONE);
    }

    private void control(ControlJob.Action action) {
        StandingJob job = own();
        Job row =
                listed().stream()
                        .filter(job::isListedAs)
                        .findFirst()
                        .orElseThrow(() ->
                                CapstanException.refused(
                                        ErrorCode.NOT_READY,
                                        job.description() + " is just starting; retry"));
        new ClusterJobs(node.client()).start(new ControlJob(row.id(), action));
    }

    private List<Row> page() {
        boolean seesAll = node.permissions().apply(user).include(Grant.MONITORING);
        List<StandingJob> jobs =
                ofKind().stream()
                        .filter(job ->
                                job.name().compareTo(call.name()) > 0
                                        && (seesAll || mayChange(job)))
                        .toList();
        if (jobs.isEmpty()) return List.of();
        List<Job> listed = listed();
        List<NodeEntry> nodes = node.client().nodes();
        List<Row> rows = new ArrayList<>();
        for (int bytes = 0;
                rows.size() < jobs.size() && bytes < PAGE_BYTES;
                bytes += rows.getLast().value().length())
            rows.add(
                    row(
                            StandingJobs.Status.CODEC.encode(
                                    status(jobs.get(rows.size()), listed, nodes))));
        return rows;
    }

    /// A checkpoint's state may have keys of rows.
    private StandingJobs.Status status(StandingJob job, List<Job> listed, List<NodeEntry> nodes) {
        StandingJob shown = job.withDefinition(job.definition(), Bytes.EMPTY);
        if (!mayChange(job))
            shown =
                    shown.with(
                            new StandingJob.Checkpoint(
                                    Bytes.EMPTY,
                                    job.checkpoint().reached(),
                                    job.checkpoint().hold()),
                            job.note());
        Job row = listed.stream().filter(job::isListedAs).findFirst().orElse(null);
        if (row == null) return new StandingJobs.Status(shown, 0, false, "");
        return new StandingJobs.Status(
                shown,
                row.id(),
                row.state() == Job.State.PAUSED,
                nodes.stream()
                        .filter(each -> each.id().equals(StandingJob.holder(row)))
                        .map(NodeEntry::name)
                        .findFirst()
                        .orElse(""));
    }

    private StandingJob own() {
        return stored().find(StandingJob.key(call.kind(), call.name()))
                .filter(this::mayChange)
                .orElseThrow(() -> StandingJobs.unknown(call.kind(), call.name()));
    }

    private boolean mayChange(StandingJob job) {
        return job.owner().equals(user) || node.administers(user);
    }

    private List<StandingJob> ofKind() {
        return stored().all().stream().filter(job -> job.kind().equals(call.kind())).toList();
    }

    private List<Job> listed() {
        return ClusterJobs.all(node.client().catalog(ReadOptions.DEFAULT));
    }

    private StoredJobs stored() {
        return new StoredJobs(node.client());
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) throw CapstanException.refused(ErrorCode.MALFORMED, otherwise);
    }

    private Row row(Bytes value) {
        return new Row(Bytes.utf8(call.kind()), value, HybridTime.ZERO);
    }

    static NodeOutcome done(List<Row> rows) {
        return new Outcome.Done(
                new Result.Rows(rows, Bytes.EMPTY),
                ShardId.SYSTEM,
                ReadPosition.atIndex(0, HybridTime.ZERO),
                HybridTime.ZERO);
    }
}
