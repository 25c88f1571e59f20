package io.capstan.gatewaysim.etcd;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.etcd.EtcdGateway;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Status;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.gateway.GatewayNodes;
import io.capstan.sim.gateway.HttpCall;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Makes calls in gRPC to the gateways of random nodes, without retries. Every answer must have a
/// revision that is not below one that was answered before its call began.
final class EtcdClients {
    static final long MILLI = 1_000_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// No call of the workload deserves another error, apart from `UNAVAILABLE`.
    private static final List<EtcdError> EXPECTED =
            List.of(
                    EtcdError.TOO_MANY_REQUESTS,
                    EtcdError.NO_SPACE,
                    EtcdError.COMPACTED,
                    EtcdError.LEASE_NOT_FOUND,
                    EtcdError.SESSION_EXPIRED);

    /// `answer` is null if the call has failed.
    record Reply<R>(@Nullable R answer, long revision, Status status) {
        ClientOperation.Result result() {
            if (answer != null) return ClientOperation.Result.OK;
            return status.is(EtcdError.TIMEOUT)
                    ? ClientOperation.Result.UNKNOWN
                    : ClientOperation.Result.REFUSED;
        }
    }

    final ExternalWorkload.Run run;
    final Randomness random;
    final GatewayNodes gateways;
    private long answered;

    EtcdClients(ExternalWorkload.Run run, Randomness random) {
        this.run = run;
        this.random = random;
        gateways =
                new GatewayNodes(
                        run.world(),
                        GatewayKind.ETCD,
                        node -> new EtcdGateway(node, () -> 0),
                        random.stream("gateways"),
                        defect ->
                                check(
                                        false,
                                        ViolationCollector.DEFECT,
                                        "a gateway threw %s at %s",
                                        defect,
                                        List.of(defect.getStackTrace())));
    }

    /// The highest revision that any client has been told.
    long answered() {
        return answered;
    }

    Optional<HttpCall> open(String method, Record request) {
        List<Integer> serving = gateways.serving();
        if (serving.isEmpty()) return Optional.empty();
        return Optional.of(
                gateways.grpc(random.pick(serving), method, List.of())
                        .sendMessage(Protobuf.encode(request)));
    }

    <R extends Record> void call(
            String method, Record request, Class<R> type, Consumer<Reply<R>> then) {
        long before = answered;
        open(method, request)
                .ifPresentOrElse(
                        call ->
                                call.endRequest()
                                        .within(run.world(), TIMEOUT)
                                        .onOver(_ -> then.accept(replyOf(call, type, before))),
                        () ->
                                after(
                                        200,
                                        () ->
                                                then.accept(
                                                        new Reply<>(
                                                                null,
                                                                0,
                                                                EtcdError.NO_LEADER.status()))));
    }

    private <R extends Record> Reply<R> replyOf(HttpCall call, Class<R> type, long before) {
        if (!call.isComplete()) return new Reply<>(null, 0, EtcdError.TIMEOUT.status());
        Status status =
                new Status(
                        Integer.parseInt(call.field("grpc-status").orElseThrow()),
                        call.field("grpc-message").orElse(""));
        if (!status.equals(Status.OK)) {
            check(
                    status.code() == Status.UNAVAILABLE
                            || EXPECTED.stream()
                                    .anyMatch(error ->
                                            error.status().message().equals(status.message())),
                    ViolationCollector.DEFECT,
                    "a call got %s",
                    status);
            return new Reply<>(null, 0, status);
        }
        Bytes message = call.messages().getFirst();
        long revision = Header.revisionOf(Protobuf.decode(Header.Only.class, message).header());
        check(
                revision >= before,
                ViolationCollector.LINEARIZABILITY,
                "a %s has revision %s, but %s was answered before its call began",
                type.getSimpleName(),
                revision,
                before);
        answered = Math.max(answered, revision);
        return new Reply<>(Protobuf.decode(type, message), revision, status);
    }

    long nowMillis() {
        return run.world().now() / MILLI;
    }

    void after(long millis, Runnable task) {
        run.world().scheduler().at(run.world().now() + millis * MILLI, task);
    }

    void mark(EtcdPlan.Mark mark) {
        run.marks().accept(mark);
    }

    @SuppressWarnings("AnnotateFormatMethod")
    void check(boolean holds, String law, String story, @Nullable Object... values) {
        if (!holds) run.violations().report(law, String.format(Locale.ROOT, story, values));
    }
}
