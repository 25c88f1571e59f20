package io.capstan.etcd.call;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.core.Bytes;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.ProtobufWriter;
import io.capstan.etcd.message.Status;
import io.capstan.etcd.message.StatusException;
import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.GatewayNode.Ending;
import io.capstan.serving.access.Users;
import io.capstan.serving.http.GrpcCall;
import io.capstan.serving.http.HttpExchange;
import io.capstan.serving.session.User;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One call of a client, in either encoding. Messages pass through it in protobuf. Once it is
/// closed, by either side, it ignores what is sent.
public abstract sealed class Call permits CallOverGrpc, CallOverJson {
    /// gRPC's limit in etcd; a larger message ends the call with `RESOURCE_EXHAUSTED`.
    static final int MAX_MESSAGE_BYTES = 2 << 20;

    final HttpExchange exchange;
    final Method<?> method;
    private final Keyspace keyspace;
    private final long startNanos;
    private final MemoryAccount memory;
    private final List<Runnable> closeListeners = new ArrayList<>(0);
    private User user = Users.ANYONE;
    private BooleanSupplier isSerializable = () -> false;
    private boolean isClosed;
    private boolean isAnswerIncomplete;

    Call(HttpExchange exchange, Method<?> method, Keyspace keyspace) {
        this.exchange = exchange;
        this.method = method;
        this.keyspace = keyspace;
        memory = keyspace.node().memory().openAccount();
        startNanos = keyspace.node().loop().monotonicNanos();
    }

    public static Call of(HttpExchange exchange, Method<?> method, Keyspace keyspace) {
        return GrpcCall.isGrpc(exchange)
                ? new CallOverGrpc(exchange, method, keyspace)
                : new CallOverJson(exchange, method, keyspace);
    }

    /// Passes the client's messages to `requests`, and then runs `end`.
    public abstract void read(Consumer<Bytes> requests, Runnable end);

    /// A field of gRPC's metadata.
    public abstract @Nullable String metadata(String name);

    abstract void write(Bytes message);

    abstract void finish(Status status);

    /// Begins an answer of `head` and a list of keys, whose parts are encoded when they are needed.
    abstract Iterator<Bytes> beginLong(Bytes head, KeyList keys);

    public HttpExchange exchange() {
        return exchange;
    }

    public User user() {
        return user;
    }

    public void identify(User identified) {
        user = identified;
    }

    public boolean isOf(String service) {
        return method.service().equals(service);
    }

    public boolean isStream() {
        return method.shape() != Method.Shape.UNARY;
    }

    public boolean requiresLeader() {
        return "true".equals(metadata("hasleader"));
    }

    /// The test decodes the request, so it runs only on demand.
    public void setSerializable(BooleanSupplier test) {
        isSerializable = test;
    }

    /// Whether the nearest replica alone may answer it.
    public boolean isSerializable() {
        return isSerializable.getAsBoolean();
    }

    public boolean isClosed() {
        return isClosed;
    }

    /// It is closed with the call.
    public MemoryAccount memory() {
        return memory;
    }

    public boolean isWritable() {
        return !isClosed && exchange.isWritable();
    }

    public void onClose(Runnable listener) {
        if (isClosed) listener.run();
        else closeListeners.add(listener);
    }

    /// Begins a message with the header for this revision.
    public ProtobufWriter message(long revision, int moreBytes) {
        return new ProtobufWriter(48 + moreBytes).raw(keyspace.header(revision));
    }

    public void send(ProtobufWriter message) {
        if (!isClosed) write(message.bytes());
    }

    /// The response's own header is null.
    public void send(long revision, Record response) {
        send(message(revision, 64).fields(response));
    }

    public void reply(long revision, Record response) {
        send(revision, response);
        close(Status.OK);
    }

    /// Adds the keys to the response as fast as the client reads, so that they are never copied as
    /// a whole.
    public void reply(long revision, Record response, KeyList keys) {
        if (keys.parts().isEmpty()) reply(revision, response);
        if (isClosed) return;
        Iterator<Bytes> parts = beginLong(message(revision, 32).fields(response).bytes(), keys);
        isAnswerIncomplete = true;
        exchange.onWritable(() -> writeParts(parts));
        writeParts(parts);
    }

    private void writeParts(Iterator<Bytes> parts) {
        while (parts.hasNext() && isWritable()) exchange.write(parts.next());
        isAnswerIncomplete = parts.hasNext();
        if (!isAnswerIncomplete) close(Status.OK);
    }

    public void reply(long revision) {
        reply(revision, new Header.Empty());
    }

    public void reply(Answer answer) {
        if (!answer.isDone()) {
            close(answer.status());
            return;
        }
        send(message(answer.revision(), answer.body().length()).raw(answer.body()));
        close(Status.OK);
    }

    /// A callback that ends the call if the step has failed, and does nothing if it has ended.
    public Consumer<Answer> then(Consumer<Answer> next) {
        return answer -> {
            if (answer.kind() == Answer.Kind.FAILED) close(answer.status());
            else attempt(() -> next.accept(answer));
        };
    }

    /// Runs `next` after the work, unless the call has ended. A failure of either ends the call.
    public <T> void after(Promise<T> work, Consumer<T> next) {
        work.whenDone(value -> attempt(() -> next.accept(value)), this::fail);
    }

    /// Fails if the step has failed, or the call has ended meanwhile.
    public Promise<Answer> require(Promise<Answer> step) {
        return step.map(answer -> {
            if (answer.kind() == Answer.Kind.FAILED) throw new StatusException(answer.status());
            if (isClosed) throw EtcdError.TIMEOUT.exception();
            return answer;
        });
    }

    /// Ends the call because a request to the cluster, or a step after it, has failed.
    public void fail(RuntimeException why) {
        if (why instanceof RequestFailure failure) close(Keyspace.statusOf(failure.outcome()));
        else if (why instanceof StatusException error) close(error.status());
        else reportDefect(why);
    }

    private void reportDefect(Throwable defect) {
        close(EtcdError.DEFECT.status());
        keyspace.node().loop().reportDefect(defect);
    }

    /// Runs the task unless the call has ended, and ends it with the task's exception.
    public void attempt(Runnable task) {
        if (!isClosed) guard(task);
    }

    /// Like [#attempt], but also for a call that has ended.
    public void guard(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            fail(e);
        } catch (StackOverflowError | OutOfMemoryError defect) {
            reportDefect(defect);
        }
    }

    public void close(Status status) {
        if (isClosed) return;
        // Clients open a stream again only after UNAVAILABLE or INTERNAL.
        boolean isResumed = isStream() && status.isOverload();
        if (isAnswerIncomplete) exchange.abort();
        else finish(isResumed ? EtcdError.BUSY.status() : status);
        if (!isClosed) ended(ending(status));
    }

    void abandon() {
        if (isClosed) return;

        ended(method.shape() == Method.Shape.UNARY ? Ending.UNKNOWN : Ending.DONE);
    }

    private void ended(Ending ending) {
        isClosed = true;
        memory.close();
        GatewayNode node = keyspace.node();
        node.count(method.name(), ending, node.loop().monotonicNanos() - startNanos);
        closeListeners.forEach(Runnable::run);
    }

    private static Ending ending(Status status) {
        if (status.code() == Status.OK.code()) return Ending.DONE;
        if (status.is(EtcdError.TIMEOUT)
                || status.is(EtcdError.DEFECT)
                || status.equals(Status.DEADLINE_EXCEEDED)) return Ending.UNKNOWN;
        return status.code() == Status.UNAVAILABLE || status.isOverload()
                ? Ending.REFUSED
                : Ending.REJECTED;
    }
}
