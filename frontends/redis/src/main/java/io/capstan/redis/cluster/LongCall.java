package io.capstan.redis.cluster;

import io.capstan.client.ClientRequest;
import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.WireWriter;
import io.capstan.redis.data.SessionSteps;
import io.capstan.redis.program.Batch;
import io.capstan.redis.program.Unit;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RespWriter;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.RowKeys;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.cluster.LongOutput;
import io.capstan.serving.session.User;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Sends a batch of one unit that exceeds an ordinary call. A long request goes in parts before it,
/// and a long reply comes in parts after it.
///
/// Invariant: it fails with a refusal only if the unit has changed nothing.
record LongCall(GatewayNode node, DatabaseTable table, TableId id, User user, Batch batch) {
    /// Many times what the default limits take. After it, the outcome of a write is unknown.
    private static final Duration DEADLINE = Duration.ofMinutes(3);

    private static final int UPLOAD_PART_BYTES = 2 << 20;

    /// What a unit has beside its words.
    private static final int FRAMING_BYTES = 1 << 10;

    static boolean needsUpload(Unit unit) {
        return unit.bytes() > RespWriter.MAX_MESSAGE_BYTES + FRAMING_BYTES;
    }

    Promise<Outcome.Done> run() {
        Unit unit = batch.units().getFirst();
        if (!needsUpload(unit)) return send(batch);
        Bytes key =
                new WireWriter()
                        .text(SessionSteps.UPLOAD)
                        .i64(node.loop().randomLong())
                        .i64(node.loop().randomLong())
                        .take();
        Bytes encoded = unit.encode();
        Batch uploaded =
                new Batch(
                        batch.mode() == Database.Mode.COMMAND ? batch.mode() : Database.Mode.QUERY,
                        batch.freesSpace(),
                        batch.database(),
                        batch.roomBytes(),
                        batch.limits(),
                        1,
                        List.of(Unit.uploaded(key, encoded.length())));
        return upload(key, encoded)
                .then(_ -> send(uploaded))
                .always(() -> changeUpload(true, List.of(key)).whenDone(_ -> {}, _ -> {}));
    }

    private Promise<Promise.Nothing> upload(Bytes key, Bytes unit) {
        if (batch.roomBytes() > 0 && unit.length() > batch.roomBytes())
            return Promise.failed(
                    refusal(
                            ErrorCode.VALUE_TOO_LARGE,
                            "a command has at most a sixteenth of this memory table's max_bytes; send less at once, or raise that"));
        List<Integer> offsets =
                IntStream.iterate(0, at -> at < unit.length(), at -> at + UPLOAD_PART_BYTES)
                        .boxed()
                        .toList();
        return Promise.forEach(
                        offsets,
                        at ->
                                changeUpload(
                                        batch.freesSpace(),
                                        List.of(
                                                key,
                                                Numbers.print((long) at),
                                                unit.slice(
                                                        at,
                                                        Math.min(
                                                                unit.length(),
                                                                at + UPLOAD_PART_BYTES)))))
                .recover(
                        RequestFailure.class,
                        why ->
                                Promise.failed(
                                        why.outcome() instanceof Outcome.Unknown(String reason)
                                                ? refusal(ErrorCode.OVERLOADED, reason)
                                                : why));
    }

    /// The unit's own run notices a part that was not stored.
    private Promise<Outcome.Done> changeUpload(boolean freesSpace, List<Bytes> arguments) {
        List<Bytes> words = new ArrayList<>(arguments);
        words.addFirst(Texts.bytes(SessionSteps.UPLOAD));
        Batch step =
                new Batch(
                        Database.Mode.COMMAND,
                        freesSpace,
                        batch.database(),
                        batch.roomBytes(),
                        table.limits(true, false),
                        1,
                        List.of(Unit.of(words, false)));
        return submit(node.cluster(), Consistency.LINEARIZABLE, DatabaseTable.operationOf(step));
    }

    private Promise<Outcome.Done> send(Batch sent) {
        Consistency level = DatabaseTable.levelOf(sent);
        var output =
                new LongOutput(
                        node.memory(), RowKeys.ALL, query -> submit(node.cluster(), level, query));
        return submit(node.cluster(user), level, DatabaseTable.operationOf(sent))
                .then(done -> output.complete(done, batch.mode() == Database.Mode.COMMAND));
    }

    private Promise<Outcome.Done> submit(Cluster cluster, Consistency level, Operation operation) {
        return cluster.submit(
                new ClientRequest(
                        id, ShardId.NONE, List.of(level), operation, TraceContext.NONE, DEADLINE));
    }

    private static RequestFailure refusal(ErrorCode code, String message) {
        return new RequestFailure(new Refusal(code, message));
    }
}
