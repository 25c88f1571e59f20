package io.capstan.etcd.keyspace;

import io.capstan.core.Bytes;
import io.capstan.etcd.keyspace.Answer.Kind;
import io.capstan.etcd.keyspace.State.OpenDeletion;
import io.capstan.etcd.message.Cluster;
import io.capstan.etcd.message.Cluster.AlarmAction;
import io.capstan.etcd.message.Cluster.AlarmType;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Lease;
import io.capstan.etcd.message.Migration;
import io.capstan.etcd.message.Protobuf;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.ProgramRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// One command of the keyspace.
///
/// A deletion of very many keys takes several entries but one revision. Until it is complete, reads
/// see the revision before it, and every other command takes a step of it and must be sent again. A
/// deadline completes it if no command comes.
final class Writes {
    /// A deletion of more keys stays open after its first entry.
    private static final int DELETION_STEP = 1024;

    /// A deletion that returns more bytes stays open too, so the gateway reads them in pages.
    private static final int MAX_PREVIOUS_BYTES = 2 << 20;

    /// How long watchers that exist can still read compacted history.
    private static final int RELEASE_MILLIS = 3000;

    /// More alarms are ignored.
    private static final int MAX_ALARMS = 64;

    private final ProgramRows rows;
    private final State state;
    private final History history;
    private final Leases leases;
    private final Operations operations;
    private final int deletionStep;

    Writes(ProgramRows rows, State state) {
        this.rows = rows;
        this.state = state;
        history = new History(rows, state);
        leases = new Leases(rows);
        operations = new Operations(rows, state, history, leases, Long.MAX_VALUE);
        deletionStep = rows.scaled(DELETION_STEP);
    }

    Answer run(Step step, Bytes request) {
        if (step == Step.UPGRADE) return upgrade();
        if (step == Step.IMPORT)
            return load(Protobuf.decode(Migration.ImportRequest.class, request));
        if (state.migration != 0 || awaitsDeletion(step, request)) return postpone(step, request);
        if (state.has(AlarmType.CORRUPT)
                && !List.of(Step.ALARM, Step.CONTINUE, Step.EXPIRE, Step.RELEASE).contains(step))
            throw EtcdError.CORRUPT.exception();
        return switch (step) {
            case PUT -> committed(operations.put(Protobuf.decode(Kv.PutRequest.class, request)));
            case TXN -> committed(operations.txn(Protobuf.decode(Kv.TxnRequest.class, request)));
            case DELETE -> delete(Protobuf.decode(Kv.DeleteRangeRequest.class, request));
            case COMPACT ->
                    compact(Protobuf.decode(Kv.CompactionRequest.class, request).revision());
            case GRANT -> grant(Protobuf.decode(Lease.GrantRequest.class, request));
            case RENEW -> done(leases.renew(lease(request)));
            case REVOKE, EXPIRE -> revoke(lease(request));
            case CONTINUE -> sweep();
            case ARCHIVE -> archive(Protobuf.decode(Keys.class, request));
            case RELEASE ->
                    release(Protobuf.decode(Kv.CompactionRequest.class, request).revision());
            case ALARM -> alarm(Protobuf.decode(Cluster.AlarmRequest.class, request));
            case BATCH,
                    READING_BATCH,
                    RANGE,
                    PAGE,
                    CHANGES,
                    SUMMARY,
                    HASH,
                    TIME_TO_LIVE,
                    LEASES,
                    READING_TXN,
                    IMPORT,
                    UPGRADE ->
                    throw new IllegalArgumentException(step + " is no command");
        };
    }

    private Answer upgrade() {
        state.isUpgraded = true;
        // A deadline that has failed for long is tried only rarely.
        if (state.deletion != null) continueLater();
        return stored(Kind.DONE);
    }

    /// A renewal changes no key, and a long deletion must not cost a holder its lease.
    private boolean awaitsDeletion(Step step, Bytes request) {
        return state.deletion != null
                && !(state.isUpgraded
                        && step == Step.RENEW
                        && lease(request) != state.deletion.lease());
    }

    private static long lease(Bytes request) {
        return Protobuf.decode(Lease.Id.class, request).id();
    }

    private Answer postpone(Step step, Bytes request) {
        if (step == Step.EXPIRE) leases.expireIn(lease(request), 100, 0);
        if (step == Step.RELEASE) releaseLater();
        if (state.deletion == null) throw EtcdError.MIGRATING.exception();
        continueDeletion(state.deletion);
        return stored(Kind.BUSY);
    }

    private Answer delete(Kv.DeleteRangeRequest request) {
        Operations.Found found =
                operations.existing(request.keys(), deletionStep, ScanLimit.DELETION);
        boolean isLong =
                request.prevKv()
                        && found.keys().stream().mapToLong(Change::bytes).sum()
                                > MAX_PREVIOUS_BYTES;
        if (found.next().isEmpty() && !isLong)
            return committed(operations.delete(found.keys(), request.prevKv(), false));
        state.deletion = new OpenDeletion(request.keys(), 0);
        continueLater();
        return stored(Kind.OPENED);
    }

    private Answer revoke(long lease) {
        if (leases.ttl(lease) == 0) throw EtcdError.LEASE_NOT_FOUND.exception();
        continueDeletion(new OpenDeletion(Keys.ALL, lease));
        return stored(state.deletion == null ? Kind.DONE : Kind.OPENED);
    }

    private void continueDeletion(OpenDeletion deletion) {
        Operations.Found found =
                deletion.lease() == 0
                        ? operations.existing(deletion.rest(), deletionStep, ScanLimit.DELETION)
                        : attached(deletion);
        found.keys().forEach(history::delete);
        boolean wasOpen = state.deletion != null;
        if (!found.next().isEmpty()) {
            state.deletion = new OpenDeletion(deletion.rest().from(found.next()), deletion.lease());
        } else {
            state.deletion = null;
            if (deletion.lease() != 0) leases.remove(deletion.lease());
            history.commit();
        }
        if (wasOpen || state.deletion != null) continueLater();
    }

    private Operations.Found attached(OpenDeletion deletion) {
        List<Bytes> keys = leases.attached(deletion.lease(), deletion.rest().key(), deletionStep);
        return new Operations.Found(
                keys.stream().map(key -> Objects.requireNonNull(history.newest(key))).toList(),
                keys.size() == deletionStep ? keys.getLast() : Bytes.EMPTY);
    }

    private Answer compact(long revision) {
        if (revision <= state.compacted) throw EtcdError.COMPACTED.exception();
        state.requireReadable(revision);
        state.compacted = revision;
        if (rows.get(RowKeys.RELEASE).isEmpty()) releaseLater();
        return stored(Kind.DONE);
    }

    private void releaseLater() {
        Bytes call =
                Step.RELEASE.arguments(
                        Protobuf.encode(new Kv.CompactionRequest(state.compacted, true)));
        rows.put(
                RowKeys.RELEASE,
                new Deadline(
                                rows.time().millis() + RELEASE_MILLIS,
                                RELEASE_MILLIS,
                                KeyspaceProgram.KIND,
                                call)
                        .encode());
    }

    private Answer release(long revision) {
        state.release(Math.min(revision, state.compacted));
        if (state.released < state.compacted) releaseLater();
        return sweep();
    }

    private Answer sweep() {
        boolean isMore = history.sweep();
        if (isMore) continueLater();
        return stored(isMore ? Kind.BUSY : Kind.DONE);
    }

    private Answer archive(Keys keys) {
        Bytes next = history.archive(keys);
        state.isChanged = true;
        return done(new Answer.Page(List.of(), !next.isEmpty(), next));
    }

    private void continueLater() {
        Bytes call = Step.CONTINUE.arguments(Bytes.EMPTY);
        rows.put(
                RowKeys.WORK,
                new Deadline(rows.time().millis(), 0, KeyspaceProgram.KIND, call).encode());
    }

    private Answer grant(Lease.GrantRequest request) {
        if (state.has(AlarmType.NOSPACE)) throw EtcdError.NO_SPACE.exception();
        return done(leases.grant(request));
    }

    private Answer alarm(Cluster.AlarmRequest request) {
        Cluster.Alarm alarm = new Cluster.Alarm(request.memberId(), request.alarm());
        List<Cluster.Alarm> alarms = new ArrayList<>(state.alarms);
        boolean wasRaised = alarms.remove(alarm);
        boolean raises =
                request.action() == AlarmAction.ACTIVATE
                        && alarms.size() < MAX_ALARMS
                        && (alarm.alarm() == AlarmType.NOSPACE
                                || alarm.alarm() == AlarmType.CORRUPT);
        if (raises) alarms.add(alarm);
        state.alarms = alarms;
        state.isChanged = true;
        return done(
                new Cluster.AlarmResponse(null, raises || wasRaised ? List.of(alarm) : List.of()));
    }

    private Answer load(Migration.ImportRequest request) {
        return stored(
                new Import(rows, state, history, leases).step(request) ? Kind.DONE : Kind.BUSY);
    }

    private Answer committed(Record response) {
        if (state.order > 0) {
            history.commit();
            state.isChanged = true;
        }
        return done(response);
    }

    private Answer done(Record response) {
        return new Answer(Kind.DONE, state.revision, Protobuf.encode(response));
    }

    private Answer stored(Kind kind) {
        state.isChanged = true;
        return new Answer(kind, state.revision, Bytes.EMPTY);
    }
}
