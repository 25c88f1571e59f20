package io.capstan.verify.live;

import io.capstan.core.policy.Availability;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.ClientOperation.Result;
import io.capstan.verify.judge.IncrementCheck;
import io.capstan.verify.judge.PairCheck;
import io.capstan.verify.live.wire.SqlSession;
import io.capstan.verify.live.wire.WireFailure;
import io.capstan.verify.live.wire.WireSession;
import io.capstan.verify.record.OperationGenerator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/// Sends and records the operations of one client in one mode of a card. Each method returns why
/// its operation failed; empty if it was answered.
final class ModeClient implements AutoCloseable {
    private record Answer(Result result, Optional<String> value) {
        static Answer ofWrite(boolean hasWritten) {
            return new Answer(hasWritten ? Result.OK : Result.MISMATCH, Optional.empty());
        }
    }

    private final WireConnection connection;
    private final OperationGenerator script;
    private final OperationRecorder recorder;

    /// The writes of two rows by all clients, by their keys.
    private final Map<String, ClientOperation> pairs;

    ModeClient(
            WireConnection connection,
            OperationGenerator script,
            OperationRecorder recorder,
            Map<String, ClientOperation> pairs) {
        this.connection = connection;
        this.script = script;
        this.recorder = recorder;
        this.pairs = pairs;
    }

    Optional<String> next() {
        return perform(script::next, ModeClient::send);
    }

    Optional<String> probe() {
        return perform(script::livenessProbe, ModeClient::send);
    }

    /// Increments and pairs have keys of their own.
    Optional<String> request(Availability.Kind kind, String key) {
        return switch (kind) {
            case READ ->
                    perform((process, now) -> script.read(process, key, now), ModeClient::send);
            case WRITE -> put(key, (session, value) -> session.put(key, value));
            case GENERATED_KEY -> put(key, (session, value) -> session.putNumbered(key, value));
            case INCREMENT ->
                    perform(
                            (process, now) ->
                                    script.write(
                                            process,
                                            ClientOperation.Kind.PUT,
                                            IncrementCheck.KEY,
                                            now),
                            (session, _) ->
                                    Answer.ofWrite(
                                            ((SqlSession) session).increment(IncrementCheck.KEY)));
            case SEVERAL_ROWS -> putPair();
        };
    }

    private Optional<String> putPair() {
        String key = PairCheck.PREFIX + recorder.newProcess();
        return put(key, (session, value) -> session.putAll(PairCheck.rowsOf(key), value));
    }

    private Optional<String> put(String key, BiConsumer<WireSession, String> how) {
        return perform(
                (process, now) -> script.write(process, ClientOperation.Kind.PUT, key, now),
                (session, operation) -> {
                    if (key.startsWith(PairCheck.PREFIX)) pairs.put(key, operation);
                    how.accept(session, operation.value().orElseThrow());
                    return Answer.ofWrite(true);
                });
    }

    /// A pair that is not complete counts as a failure, since a batch log may still finish it.
    Optional<String> finalRead(String key) {
        BiFunction<Long, Long, ClientOperation> read =
                (process, now) -> script.finalRead(process, key, now);
        if (key.equals(IncrementCheck.KEY))
            return perform(
                    read, (session, _) -> new Answer(Result.OK, ((SqlSession) session).count(key)));
        ClientOperation write = pairs.get(key);
        if (write == null) return perform(read, ModeClient::send);
        AtomicBoolean isAllowed = new AtomicBoolean();
        return perform(
                        read,
                        (session, _) -> {
                            List<Optional<String>> values =
                                    PairCheck.rowsOf(key).stream()
                                            .map(session::get)
                                            .distinct()
                                            .toList();
                            Optional<String> found =
                                    values.size() == 1
                                            ? values.getFirst()
                                            : Optional.of(PairCheck.TORN);
                            isAllowed.set(PairCheck.allows(write, found));
                            return new Answer(Result.OK, found);
                        })
                .or(() -> isAllowed.get() ? Optional.empty() : Optional.of("it is not complete"));
    }

    private Optional<String> perform(
            BiFunction<Long, Long, ClientOperation> make,
            BiFunction<WireSession, ClientOperation, Answer> how) {
        long process = connection.chooseNode();
        OperationRecorder.StartedOperation begun = recorder.begin(now -> make.apply(process, now));
        try {
            Answer answer = connection.call(session -> how.apply(session, begun.operation()));
            recorder.end(begun, answer.result(), answer.value(), "", 1);
            script.observe(begun.operation());
            return Optional.empty();
        } catch (WireFailure failure) {
            recorder.end(begun, failure);
            return Optional.of(failure.reason());
        }
    }

    private static Answer send(WireSession session, ClientOperation operation) {
        String key = operation.key();
        return switch (operation.kind()) {
            case GET -> new Answer(Result.OK, session.get(key));
            case DELETE -> Answer.ofWrite(session.delete(key));
            case CAS ->
                    Answer.ofWrite(
                            session.compareAndSet(
                                    key, operation.expected(), operation.value().orElseThrow()));
            case PUT -> {
                session.put(key, operation.value().orElseThrow());
                yield Answer.ofWrite(true);
            }
        };
    }

    @Override
    public void close() {
        connection.close();
    }
}
