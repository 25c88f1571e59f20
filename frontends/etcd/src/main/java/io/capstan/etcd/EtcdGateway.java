package io.capstan.etcd;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.etcd.auth.Accounts;
import io.capstan.etcd.auth.Tokens;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.call.Method;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Status;
import io.capstan.etcd.message.StatusException;
import io.capstan.etcd.service.Methods;
import io.capstan.etcd.service.Pages;
import io.capstan.etcd.space.Maintenance;
import io.capstan.etcd.space.Quota;
import io.capstan.etcd.space.SpaceLimits;
import io.capstan.etcd.watch.WatchStream;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.http.GrpcCall;
import io.capstan.serving.http.GrpcStatus;
import io.capstan.serving.http.HttpExchange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves etcd's v3 API on one node. It finds the method of a request, and starts the call once it
/// knows the user and the keyspace exists.
public final class EtcdGateway implements Gateway.OverHttp {
    /// More calls that wait for events, such as watch streams and locks, are refused.
    private static final int MAX_LASTING_CALLS = 100_000;

    /// Streams that require a leader end after so many checks in a row have found none.
    private static final int CHECKS_WITHOUT_LEADER = 3;

    /// A longer request is charged, with its copies on the way into the log.
    private static final int FREE_REQUEST_BYTES = 4 << 10;

    private static final long REQUEST_COPIES = 3;

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final List<String> WITHOUT_LOGIN = List.of("Authenticate", "MemberList");
    private static final List<String> MAYBE_SERIALIZABLE =
            List.of("Range", "Txn", "Status", "Hash", "HashKV");
    private static final List<String> WAITING = List.of("Lock", "Campaign");

    private final GatewayNode node;
    private final Keyspace keyspace;
    private final Tokens tokens;
    private final Methods methods;
    private final Pages pages;
    private final Maintenance maintenance;
    private final Set<Call> lasting = new LinkedHashSet<>();
    private boolean isChecking;
    private int checksWithoutLeader;

    public EtcdGateway(GatewayNode node, LongSupplier residentBytes) {
        this(node, residentBytes, SpaceLimits.NONE);
    }

    public EtcdGateway(GatewayNode node, LongSupplier residentBytes, SpaceLimits limits) {
        this.node = node;
        keyspace = new Keyspace(node);
        pages = new Pages(keyspace, residentBytes);
        Accounts accounts = Accounts.of(node);
        tokens = new Tokens(node, accounts);
        Quota quota = new Quota(keyspace, limits);
        maintenance = new Maintenance(keyspace, limits, quota);
        methods = new Methods(keyspace, accounts, tokens, quota);
    }

    @Override
    public void start() {
        keyspace.start();
        maintenance.start();
        keyspace.onReplacement(() ->
                endLasting(
                        _ -> true,
                        new Status(Status.UNAVAILABLE, "capstan: the keyspace was dropped")));
    }

    @Override
    public void stop() {
        endLasting(_ -> true, new Status(Status.UNAVAILABLE, "etcdserver: server stopped"));
    }

    @Override
    public void handle(HttpExchange exchange) {
        boolean isGrpc = GrpcCall.isGrpc(exchange);
        Method<?> method =
                isGrpc ? methods.ofGrpc(exchange.path()) : methods.ofJson(exchange.path());
        if (method == null && isGrpc)
            new GrpcCall(exchange, 0)
                    .close(GrpcStatus.UNIMPLEMENTED, "unknown method " + exchange.path());
        else if (method == null) pages.serve(exchange);
        else if (!exchange.method().equals("POST")) Pages.refuseMethod(exchange);
        else new Opening<>(Call.of(exchange, method, keyspace), method).begin();
    }

    private void keep(Call call) {
        if (lasting.size() >= MAX_LASTING_CALLS) throw EtcdError.TOO_MANY_REQUESTS.exception();
        lasting.add(call);
        call.onClose(() -> lasting.remove(call));
        if (!isChecking) checkLeader();
    }

    private void checkLeader() {
        isChecking = !lasting.isEmpty();
        if (!isChecking) {
            checksWithoutLeader = 0;
            return;
        }
        keyspace.checkLeader()
                .whenDone(hasLeader -> {
                    checksWithoutLeader = hasLeader ? 0 : checksWithoutLeader + 1;
                    // A lock's waiter stays: without a leader, it could not take its key out of the
                    // queue.
                    if (checksWithoutLeader >= CHECKS_WITHOUT_LEADER)
                        endLasting(
                                call -> call.requiresLeader() && call.isStream(),
                                EtcdError.NO_LEADER.status());
                    node.loop()
                            .schedule(
                                    hasLeader ? CHECK_INTERVAL : Duration.ZERO, this::checkLeader);
                });
    }

    private void endLasting(Predicate<Call> chosen, Status status) {
        for (Call call : List.copyOf(lasting)) if (chosen.test(call)) call.close(status);
    }

    /// Holds a call's requests until its method can take them.
    private final class Opening<Q extends Record> {
        private final Call call;
        private final Method<Q> method;
        private final List<Runnable> early = new ArrayList<>(0);
        private Method.@Nullable Receiver<Q> receiver;
        private boolean isPaused;

        /// The request tells whether the check of its user may need a leader.
        private boolean identifiesAtRequest;

        Opening(Call call, Method<Q> method) {
            this.call = call;
            this.method = method;
        }

        void begin() {
            if (method.name().equals("MemberList") && keyspace.node().users().isSecure())
                tokens.identify(call).whenDone(_ -> open(), call::fail);
            else if (WITHOUT_LOGIN.contains(method.name())) open();
            else if (MAYBE_SERIALIZABLE.contains(method.name())) identifiesAtRequest = true;
            else identify();
            call.read(this::received, () -> pass(Method.Receiver::end));
        }

        private void identify() {
            identifiesAtRequest = false;
            tokens.identify(call)
                    .whenDone(
                            error -> error.ifPresentOrElse(this::refuse, this::awaitKeyspace),
                            call::fail);
        }

        private static boolean isSerializable(Record request) {
            if (request instanceof Kv.RangeRequest range) return range.serializable();
            return !(request instanceof Kv.TxnRequest txn) || txn.isSerializable();
        }

        /// Clients expect the refusal of a watch inside its stream, and log in again only then.
        private void refuse(EtcdError error) {
            if (call.isOf("etcdserverpb.Watch"))
                open(() -> (_, _) -> WatchStream.refuse(call, 0, error.text()));
            else call.close(error.status());
        }

        private void awaitKeyspace() {
            if (keyspace.exists()) {
                if (call.requiresLeader()) keyspace.checkLeader().whenDone(this::openIf);
                else open();
                return;
            }
            keyspace.create()
                    .whenDone(status -> {
                        if (status.equals(Status.OK)) open();
                        else call.close(status);
                    });
        }

        private void openIf(boolean hasLeader) {
            if (hasLeader) open();
            else call.close(EtcdError.NO_LEADER.status());
        }

        /// A stream is slowed down instead, and its requests do not stay.
        private void received(Bytes message) {
            if (identifiesAtRequest) call.setSerializable(() -> isSerializable(decode(message)));
            boolean isFree = call.isStream() || message.length() <= FREE_REQUEST_BYTES;
            if (isFree || call.memory().tryTake(REQUEST_COPIES * message.length()))
                pass(to -> to.request(decode(message), message));
            else call.close(EtcdError.NO_MEMORY.status());
        }

        private void open() {
            open(() -> method.open().apply(call));
        }

        private void open(Supplier<Method.Receiver<Q>> opened) {
            call.attempt(() -> {
                if (call.isStream() || WAITING.contains(method.name())) keep(call);
                receiver = opened.get();
            });
            early.forEach(Runnable::run);
            early.clear();
            if (isPaused) call.exchange().pauseBody(false);
        }

        private void pass(Consumer<Method.Receiver<Q>> event) {
            if (identifiesAtRequest) call.attempt(this::identify);
            Method.Receiver<Q> ready = receiver;
            if (ready != null) {
                call.attempt(() -> event.accept(ready));
            } else if (!call.isClosed()) {
                early.add(() -> pass(event));
                isPaused = true;
                call.exchange().pauseBody(true);
            }
        }

        private Q decode(Bytes message) {
            try {
                return Protobuf.decode(method.request(), message);
            } catch (MalformedDataException e) {
                throw new StatusException(
                        new Status(
                                Status.INTERNAL,
                                "grpc: error unmarshalling request: " + e.getMessage()));
            }
        }
    }
}
