package io.capstan.sqlstore.change;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.serving.job.StoredJobs;
import io.capstan.sql.api.LogPosition;
import io.capstan.sql.api.ReplicationSlot;
import io.capstan.sql.api.SqlSlots;
import io.capstan.sql.layout.KeyspaceNames;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Keeps each replication slot as a [StandingJob] that no node runs. So its hold keeps the old
/// versions of its database, and `jobs.max_held` limits what that costs.
record StoredSlots(CapstanClient client) implements SqlSlots {
    private static final int FORMAT = 1;

    /// Monitors read the slots on a node without a majority too.
    private static final ReadOptions NEWEST_AT_HAND =
            ReadOptions.at(Consistency.LINEARIZABLE)
                    .orElse(Consistency.EVENTUAL)
                    .withDeadline(Duration.ofSeconds(2));

    @Override
    public List<ReplicationSlot> all() {
        return call(() ->
                jobs().all(NEWEST_AT_HAND).stream()
                        .filter(job -> job.kind().equals(StandingJob.SLOT))
                        .map(this::slotOf)
                        .toList());
    }

    @Override
    public boolean add(ReplicationSlot slot, String owner) {
        Bytes definition =
                new WireWriter()
                        .u8(FORMAT)
                        .text(slot.database())
                        .i64(slot.databaseId())
                        .bool(slot.isTemporary())
                        .take();
        var job =
                new StandingJob(
                        StandingJob.SLOT,
                        slot.name(),
                        slot.id(),
                        owner,
                        definition,
                        Bytes.EMPTY,
                        0,
                        StandingJob.Checkpoint.NONE,
                        JobNote.NONE,
                        StandingJob.Growth.NONE);
        return call(() ->
                jobs().add(with(slot, job))
                        || find(slot.name()).filter(found -> found.id() == slot.id()).isPresent());
    }

    @Override
    public Optional<ReplicationSlot> update(String name, UnaryOperator<ReplicationSlot> change) {
        return call(() -> {
            for (Optional<StandingJob> job = find(name); job.isPresent(); job = find(name)) {
                ReplicationSlot before = slotOf(job.get());
                ReplicationSlot after = change.apply(before);
                if (after.equals(before) || jobs().replace(job.get(), with(after, job.get())))
                    return Optional.of(after);
            }
            return Optional.empty();
        });
    }

    @Override
    public boolean remove(ReplicationSlot expected) {
        return call(() ->
                find(expected.name())
                        .filter(job -> slotOf(job).equals(expected))
                        .filter(jobs()::removeIfUnchanged)
                        .isPresent());
    }

    private Optional<StandingJob> find(String name) {
        return jobs().find(StandingJob.key(StandingJob.SLOT, name));
    }

    private StoredJobs jobs() {
        return new StoredJobs(client);
    }

    private static StandingJob with(ReplicationSlot slot, StandingJob job) {
        var state =
                new WireWriter()
                        .i64(slot.confirmed())
                        .i64(slot.sent())
                        .bool(slot.user().isPresent());
        slot.user().ifPresent(user -> state.i32(user.processId()).i64(user.startMicros()));
        state.text(slot.loss().orElse(""));
        HybridTime reached = LogPosition.completeUntil(slot.confirmed());
        String main = KeyspaceNames.ofDatabase(slot.database());
        StandingJob.Hold hold =
                slot.loss().isPresent()
                        ? StandingJob.Hold.NONE
                        : new StandingJob.Hold(
                                reached, StandingJob.Hold.MAX_AGE, List.of(main, main + ".*"));
        return job.with(
                new StandingJob.Checkpoint(state.take(), reached, hold),
                slot.loss()
                        .map(why ->
                                JobNote.blocked(
                                        "it is lost, because "
                                                + why
                                                + "; drop it with pg_drop_replication_slot"))
                        .orElse(JobNote.NONE));
    }

    private ReplicationSlot slotOf(StandingJob job) {
        var definition = new WireReader(job.definition());
        var state = new WireReader(job.checkpoint().state());
        if (definition.u8() != FORMAT)
            throw new MalformedDataException(job.description() + " has an unknown format");
        long confirmed = state.i64();
        long sent = state.i64();
        return new ReplicationSlot(
                job.name(),
                job.id(),
                definition.text(),
                definition.i64(),
                definition.bool(),
                state.bool()
                        ? Optional.of(new ReplicationSlot.User(state.i32(), state.i64()))
                        : Optional.empty(),
                confirmed,
                sent,
                Optional.of(state.text()).filter(why -> !why.isEmpty()).or(() -> endOfHold(job)));
    }

    private Optional<String> endOfHold(StandingJob job) {
        if (job.growth().isOverLimit())
            return Optional.of(
                    "its database has grown by more than jobs.max_held since the last confirmed change");
        long ageMillis = client.runtime().wallMillis() - job.checkpoint().reached().millis();
        return ageMillis > StandingJob.Hold.MAX_AGE.toMillis()
                ? Optional.of(
                        "its reader has confirmed nothing for "
                                + StandingJob.Hold.MAX_AGE.toDays()
                                + " days")
                : Optional.empty();
    }

    /// Every change can be repeated, so an unknown outcome is only an outage.
    private static <T> T call(Supplier<T> requests) {
        try {
            return requests.get();
        } catch (CapstanException failure) {
            throw FeedHistory.asOutage(failure);
        }
    }
}
