package io.capstan.etcd.keyspace;

import io.capstan.core.Bytes;
import io.capstan.etcd.keyspace.Answer.Kind;
import io.capstan.etcd.message.Cluster;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.ProtobufWriter;
import io.capstan.etcd.message.StatusException;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.kernel.program.ShardProgram;
import io.capstan.kernel.program.ShardPrograms;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The program that holds etcd's keyspace in one partition. Its arguments are a [Step] and a
/// request in protobuf, and its output is an [Answer]. [RowKeys] lists its rows.
///
/// Invariants
/// 1. The revision rises by one with each command that changes a key, and never falls.
/// 2. A command that fails changes no key.
public final class KeyspaceProgram implements ShardProgram {
    public static final int KIND = 32;

    /// With the prefixes of [RowKeys], a longer key would not fit into the key of a row.
    public static final int MAX_KEY_BYTES = 4000;

    /// A longer range is read in pages.
    private static final int MAX_RANGE_BYTES = 3 << 20;

    /// Once the answers of a batch are longer, its other steps must be sent again.
    private static final int MAX_BATCH_BYTES = 512 << 10;

    /// No batch of renewals is longer.
    private static final int MAX_RENEWALS_BYTES = 2 << 10;

    private static final List<Step> FREEING_STEPS =
            List.of(
                    Step.DELETE,
                    Step.COMPACT,
                    Step.RELEASE,
                    Step.CONTINUE,
                    Step.REVOKE,
                    Step.RENEW,
                    Step.UPGRADE,
                    Step.ARCHIVE);

    public static ShardPrograms register(ShardPrograms programs) {
        return programs.with(KIND, new KeyspaceProgram());
    }

    @Override
    public Bytes run(Bytes arguments, ProgramRows rows) {
        Step step = Step.of(arguments);
        Bytes request = arguments.slice(1, arguments.length());
        State state = State.read(rows);
        if (step == Step.CHANGES
                && isEarly(Protobuf.decode(Answer.ChangesRequest.class, request), state))
            return Bytes.EMPTY;
        boolean isBatch = step == Step.BATCH || step == Step.READING_BATCH;
        Answer answer =
                isBatch
                        ? runAll(Protobuf.decode(Batch.class, request), rows, state)
                        : runOne(arguments, rows, state);
        if (state.isChanged) state.write(rows);
        return new ProtobufWriter(24 + answer.body().length()).fields(answer).bytes();
    }

    /// Renewals pass too: leases go on expiring, and their holders must be able to keep them.
    @Override
    public boolean freesSpace(Bytes arguments) {
        Bytes request = arguments.slice(1, arguments.length());
        return Step.of(arguments) == Step.TXN
                ? !hasPut(Protobuf.decode(Kv.TxnRequest.class, request))
                : FREEING_STEPS.contains(Step.of(arguments));
    }

    @Override
    public boolean isEssential(Bytes arguments) {
        if (arguments.length() > MAX_RENEWALS_BYTES) return false;
        if (Step.of(arguments) != Step.BATCH) return Step.of(arguments) == Step.RENEW;
        return Protobuf.decode(Batch.class, arguments.slice(1, arguments.length())).parts().stream()
                .allMatch(part -> Step.of(part) == Step.RENEW);
    }

    public static boolean hasPut(Kv.TxnRequest txn) {
        for (Kv.RequestOp op : txn.bothBranches())
            if (op.requestPut() != null
                    || (op.request() instanceof Kv.TxnRequest nested && hasPut(nested)))
                return true;
        return false;
    }

    private static Answer runAll(Batch batch, ProgramRows rows, State state) {
        ProtobufWriter answers = new ProtobufWriter(16 * batch.parts().size());
        Answer answer = new Answer(Kind.DONE, state.revision, Bytes.EMPTY);
        for (Bytes arguments : batch.parts()) {
            if (answers.size() > MAX_BATCH_BYTES)
                answer = new Answer(Kind.BUSY, state.revision, Bytes.EMPTY);
            if (answer.kind() != Kind.BUSY) answer = runOne(arguments, rows, state);
            answers.message(1, answer);
        }
        return new Answer(Kind.DONE, state.revision, answers.bytes());
    }

    private static Answer runOne(Bytes arguments, ProgramRows rows, State state) {
        Step step = Step.of(arguments);
        Bytes request = arguments.slice(1, arguments.length());
        try {
            return step.writes()
                    ? new Writes(rows, state).run(step, request)
                    : read(step, request, rows, state);
        } catch (StatusException e) {
            return Answer.failed(e.status());
        }
    }

    private static boolean isEarly(Answer.ChangesRequest request, State state) {
        return request.waits() && request.from().revision() > state.revision;
    }

    private static Answer read(Step step, Bytes request, ProgramRows rows, State state) {
        History history = new History(rows, state);
        Leases leases = new Leases(rows);
        Operations operations =
                new Operations(rows, state, history, leases, Operations.MAX_QUERY_BYTES);
        Reads reads = new Reads(rows, state, history);
        Record response =
                switch (step) {
                    case RANGE ->
                            range(
                                    Protobuf.decode(Kv.RangeRequest.class, request),
                                    operations,
                                    state);
                    case READING_TXN ->
                            operations.txn(Protobuf.decode(Kv.TxnRequest.class, request));
                    case PAGE -> reads.page(Protobuf.decode(Kv.RangeRequest.class, request));
                    case CHANGES ->
                            reads.changes(Protobuf.decode(Answer.ChangesRequest.class, request));
                    case SUMMARY ->
                            new Answer.Summary(
                                    state.compacted, state.bytes, state.alarms, state.isUpgraded);
                    case HASH ->
                            reads.hash(
                                    Protobuf.decode(Cluster.HashRequest.class, request).revision());
                    case TIME_TO_LIVE ->
                            leases.timeToLive(Protobuf.decode(Answer.LeaseRequest.class, request));
                    case LEASES -> leases.list();
                    case BATCH,
                            READING_BATCH,
                            PUT,
                            DELETE,
                            TXN,
                            COMPACT,
                            GRANT,
                            RENEW,
                            REVOKE,
                            EXPIRE,
                            CONTINUE,
                            ALARM,
                            IMPORT,
                            RELEASE,
                            UPGRADE,
                            ARCHIVE ->
                            throw new IllegalArgumentException(step + " is no query");
                };
        return response == null
                ? new Answer(Kind.TOO_LARGE, state.revision, Bytes.EMPTY)
                : new Answer(Kind.DONE, state.revision, Protobuf.encode(response));
    }

    private static Kv.@Nullable RangeResponse range(
            Kv.RangeRequest request, Operations operations, State state) {
        if (state.has(Cluster.AlarmType.CORRUPT)) throw EtcdError.CORRUPT.exception();
        if (request.revision() > 0) state.requireReadable(request.revision());
        Selection selection = operations.select(request, MAX_RANGE_BYTES);
        return selection == null ? null : selection.response(null);
    }
}
