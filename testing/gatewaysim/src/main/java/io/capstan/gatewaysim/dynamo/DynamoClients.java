package io.capstan.gatewaysim.dynamo;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.dynamo.DynamoGateway;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.serving.http.Header;
import io.capstan.sim.gateway.GatewayNodes;
import io.capstan.sim.gateway.HttpCall;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Sends requests to the gateways of random nodes, as clients without retries of their own would.
final class DynamoClients {
    private static final long RETRY_NANOS = 200_000_000;

    /// No request of the workload deserves another error.
    private static final List<String> EXPECTED_ERRORS =
            List.of(
                    "",
                    "InternalServerError",
                    "ServiceUnavailableException",
                    "ThrottlingException",
                    "ConditionalCheckFailedException",
                    "TransactionCanceledException",
                    "TransactionConflictException",
                    "ResourceInUseException");

    private static final String REJECTED = "ValidationException";
    private static final List<String> TABLE_CHANGES = List.of("UpdateTable", "UpdateTimeToLive");

    private final ExternalWorkload.Run run;
    private final Randomness random;
    final GatewayNodes gateways;

    DynamoClients(ExternalWorkload.Run run, Randomness random) {
        this.run = run;
        this.random = random;
        gateways =
                new GatewayNodes(
                        run.world(),
                        GatewayKind.DYNAMODB,
                        DynamoGateway::new,
                        random.stream("gateways"),
                        defect ->
                                run.violations()
                                        .report(
                                                ViolationCollector.DEFECT,
                                                "a gateway threw "
                                                        + defect
                                                        + " at "
                                                        + List.of(defect.getStackTrace())));
    }

    /// `request` is JSON with single quotes.
    void send(String operation, String request, Consumer<Reply> then) {
        List<Integer> serving = gateways.serving();
        if (serving.isEmpty()) {
            later(() -> then.accept(new Reply(503, new Json.Obj())));
            return;
        }
        boolean isOfStreams =
                List.of("DescribeStream", "GetShardIterator", "GetRecords").contains(operation);
        var target =
                new Header(
                        "x-amz-target",
                        (isOfStreams ? "DynamoDBStreams" : "DynamoDB") + "_20120810." + operation);
        gateways.post(
                        random.pick(serving),
                        "/",
                        List.of(target),
                        Bytes.utf8(request.replace('\'', '"')))
                .within(
                        run.world(),
                        Duration.ofMillis(run.config().workload().deadlineMillis()).multipliedBy(2))
                .onOver(call -> then.accept(checked(operation, request, call)));
    }

    private Reply checked(String operation, String request, HttpCall call) {
        if (!call.isComplete()) return new Reply(0, new Json.Obj());
        Reply reply = new Reply(call.status(), (Json.Obj) JsonText.parse(call.body()));
        boolean isRepeatedChange =
                TABLE_CHANGES.contains(operation) && reply.error().equals(REJECTED);
        boolean isFull =
                reply.error().equals("LimitExceededException")
                        && Reply.print(reply.body()).contains(ErrorCode.DISK_FULL.toString());
        if (!EXPECTED_ERRORS.contains(reply.error()) && !isRepeatedChange && !isFull)
            run.violations()
                    .report(
                            ViolationCollector.DEFECT,
                            operation + " " + request + " got " + Reply.print(reply.body()));
        return reply;
    }

    /// For a request that can be repeated without harm.
    void sendUntilDone(String operation, String request, Consumer<Json.Obj> then) {
        send(
                operation,
                request,
                reply -> {
                    if (reply.isDone()) then.accept(reply.body());
                    else later(() -> sendUntilDone(operation, request, then));
                });
    }

    /// Repeats a change of the table until it is done, or is rejected because it has been done.
    void changeTable(String operation, String request, Runnable then) {
        send(
                operation,
                request,
                reply -> {
                    if (reply.isDone() || reply.error().equals(REJECTED)) then.run();
                    else later(() -> changeTable(operation, request, then));
                });
    }

    void later(Runnable task) {
        run.world().scheduler().at(run.world().now() + RETRY_NANOS, task);
    }
}
