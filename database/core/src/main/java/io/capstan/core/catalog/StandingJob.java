package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.HybridTimeCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Work that goes on until it is dropped, such as a sink: the row `access/job/KIND/NAME` of the
/// system table, which only administrators can read. A [Job] beside it has its lease, and says
/// whether it is paused.
///
/// | component | meaning |
/// | --- | --- |
/// | `id` | tells it from an earlier job of this name |
/// | `definition` | what the owner has asked for; only its kind reads it |
/// | `secret` | an encoded [io.capstan.core.secret.StoredSecret], or empty |
/// | `run` | rises whenever a runner starts or the job is altered; no earlier runner can then save |
/// | `note` | what the job waits for; may be empty |
@Internal
public record StandingJob(
        String kind,
        String name,
        long id,
        String owner,
        Bytes definition,
        Bytes secret,
        long run,
        Checkpoint checkpoint,
        JobNote note,
        Growth growth) {

    /// It sorts before [CatalogKeys#ROLES], where the scans of other users cannot begin.
    public static final Bytes PREFIX = Bytes.utf8("access/job/");

    /// The kind of a replication slot. No node runs one: it moves when its reader confirms changes.
    public static final String SLOT = "slot";

    /// It reads every form, and writes the released one, which clients get.
    public static final Codec<StandingJob> CODEC =
            Codec.of((job, out) -> job.write(JobNote.RELEASED_FORMAT, out), StandingJob::read);

    /// Where the next runner continues. All work up to `reached` is done.
    public record Checkpoint(Bytes state, HybridTime reached, Hold hold) {
        public static final Checkpoint NONE =
                new Checkpoint(Bytes.EMPTY, HybridTime.ZERO, Hold.NONE);
    }

    /// Like a [VersionHold], but it needs no live reader. It ends once `since` is older than
    /// `maxAge`. `tables` has names, or prefixes with a `*`, and so covers later tables too.
    public record Hold(HybridTime since, Duration maxAge, List<String> tables) {
        public static final Hold NONE = new Hold(HybridTime.ZERO, Duration.ZERO, List.of());

        /// A longer `maxAge` counts as this one.
        public static final Duration MAX_AGE = Duration.ofDays(7);

        public Hold {
            tables = List.copyOf(tables);
        }

        public boolean keeps(String table, HybridTime now) {
            return now.millis() - since.millis() <= Math.min(maxAge.toMillis(), MAX_AGE.toMillis())
                    && tables.stream()
                            .anyMatch(each ->
                                    each.endsWith("*")
                                            ? table.regionMatches(0, each, 0, each.length() - 1)
                                            : table.equals(each));
        }
    }

    /// By how many `bytes` the held tables have grown since `from`, when they had `baseBytes`. That
    /// is the estimate of what the hold costs.
    public record Growth(HybridTime from, long baseBytes, long bytes, boolean isOverLimit) {
        public static final Growth NONE = new Growth(HybridTime.ZERO, 0, 0, false);
    }

    /// From when on the table's versions must stay; [HybridTime#MAX] if none must.
    public HybridTime heldSince(String table, HybridTime now) {
        return !growth.isOverLimit && checkpoint.hold.keeps(table, now)
                ? checkpoint.hold.since
                : HybridTime.MAX;
    }

    /// A value that changes whenever the job gets on; empty while it has no work.
    ///
    /// A schedule gets on when a later moment can be restored. A full backup may take hours for
    /// that, so its runner reports it as a problem if that one stands still.
    public Optional<Object> progress(HybridTime now) {
        if (kind.equals(SLOT)) return Optional.empty();
        boolean followsChanges = !checkpoint.hold.equals(Hold.NONE);
        if (!kind.equals(BackupSchedule.KIND))
            return followsChanges || !note.text().isEmpty()
                    ? Optional.of(checkpoint)
                    : Optional.empty();
        BackupSchedule schedule = BackupSchedule.of(this);
        BackupState state = BackupState.of(this);
        if (!state.running().isEmpty() && note.text().isEmpty())
            return followsChanges ? Optional.of(checkpoint) : Optional.empty();
        return schedule.isContinuous()
                        || state.requests() < schedule.requests()
                        || now.isAfter(state.nextDue(schedule))
                ? Optional.of(checkpoint.reached)
                : Optional.empty();
    }

    /// The note, for people.
    public String problem() {
        return note.toString();
    }

    /// The note of its [Job].
    public JobNote listedNote() {
        return growth.isOverLimit
                ? JobNote.blocked(
                        "its tables have grown by more than jobs.max_held while it was behind, so their old versions are being removed. "
                                + note.text())
                : note;
    }

    /// The listed note, for people.
    public String detail() {
        return listedNote().toString();
    }

    public StandingJob with(Growth next) {
        return new StandingJob(
                kind, name, id, owner, definition, secret, run, checkpoint, note, next);
    }

    public static Bytes key(String kind, String name) {
        return PREFIX.concat(Bytes.utf8(kind + "/" + name));
    }

    public Bytes key() {
        return key(kind, name);
    }

    public String description() {
        return kind + " " + name;
    }

    /// The name under which its secret is sealed.
    public String secretName() {
        return "the credentials of " + description();
    }

    /// The data of its [Job] while this node has the lease.
    public Bytes lease(NodeId holder) {
        return Bytes.ofLong(holder.value()).concat(Bytes.ofLong(id));
    }

    public static NodeId holder(Job listed) {
        return new NodeId(listed.data().longAt(0));
    }

    public boolean isListedAs(Job job) {
        return !job.hasEnded()
                && job.kind().equals(kind)
                && job.description().equals(description())
                && job.data().equals(lease(holder(job)));
    }

    public StandingJob with(Checkpoint next, JobNote nextNote) {
        return new StandingJob(
                kind, name, id, owner, definition, secret, run, next, nextNote, growth);
    }

    public StandingJob withOwner(String next) {
        return new StandingJob(
                kind, name, id, next, definition, secret, run, checkpoint, note, growth);
    }

    public StandingJob withDefinition(Bytes next, Bytes nextSecret) {
        return new StandingJob(
                kind, name, id, owner, next, nextSecret, run, checkpoint, note, growth);
    }

    /// The number leaps by the clock, so that none is used again after a recovery or by a later job
    /// of this name.
    public StandingJob inNextRun(long wallMillis) {
        return new StandingJob(
                kind,
                name,
                id,
                owner,
                definition,
                secret,
                Math.max(run + 1, wallMillis),
                checkpoint,
                note,
                growth);
    }

    /// Whether the command does nothing to the system table but to write or delete such rows.
    public static boolean isChange(Command command) {
        return command instanceof Command.ConditionalWrite write
                && !write.mutations().isEmpty()
                && write.mutations().stream().allMatch(StandingJob::isChange);
    }

    private static boolean isChange(Mutation write) {
        if (write instanceof Mutation.Put put)
            return !put.expires()
                    && decodeIfKnown(put.value())
                            .filter(job -> job.key().equals(put.key()))
                            .isPresent();
        return write instanceof Mutation.Delete && write.key().startsWith(PREFIX);
    }

    /// Empty for a row of a later release.
    public static Optional<StandingJob> decodeIfKnown(Bytes row) {
        try {
            return Optional.of(CODEC.decode(row));
        } catch (MalformedDataException unknown) {
            return Optional.empty();
        }
    }

    /// The row as all nodes of a cluster at this version can read it.
    public Bytes toStore(ClusterVersion version) {
        WireWriter out = new WireWriter();
        write(note.format(version), out);
        return out.bytes();
    }

    private void write(int format, WireWriter out) {
        out.u8(format)
                .text(kind)
                .text(name)
                .i64(id)
                .text(owner)
                .bytes(definition)
                .bytes(secret)
                .i64(run);
        HybridTimeCodec.INSTANCE.write(checkpoint.reached, out.bytes(checkpoint.state));
        HybridTimeCodec.INSTANCE.write(checkpoint.hold.since, out);
        out.varint(checkpoint.hold.maxAge.toMillis()).varint(checkpoint.hold.tables.size());
        checkpoint.hold.tables.forEach(out::text);
        HybridTimeCodec.INSTANCE.write(growth.from, note.write(format, out));
        out.varint(growth.baseBytes).varint(growth.bytes).bool(growth.isOverLimit);
    }

    private static StandingJob read(WireReader in) {
        int format = JobNote.readFormat(in);
        return new StandingJob(
                in.text(),
                in.text(),
                in.i64(),
                in.text(),
                in.bytes(),
                in.bytes(),
                in.i64(),
                new Checkpoint(in.bytes(), HybridTimeCodec.INSTANCE.read(in), readHold(in)),
                JobNote.read(format, in),
                new Growth(HybridTimeCodec.INSTANCE.read(in), in.varint(), in.varint(), in.bool()));
    }

    private static Hold readHold(WireReader in) {
        return new Hold(
                HybridTimeCodec.INSTANCE.read(in),
                Duration.ofMillis(in.varint()),
                Stream.generate(in::text).limit(in.count()).toList());
    }
}
