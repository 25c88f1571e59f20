package io.capstan.gatewaysim.kafka;

import io.capstan.gatewaysim.kafka.wire.Call;
import io.capstan.gatewaysim.kafka.wire.Reply;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One client's way to the cluster. It stays with a node until a call fails there.
final class Caller {
    /// Shorter than a node's own deadline, so that retries overtake calls that are still under way.
    private static final long TIMEOUT_MILLIS = 2_500;

    private final KafkaClients clients;
    private final String name;
    private @Nullable KafkaConnection connection;
    private int repetitions;

    Caller(KafkaClients clients, String name) {
        this.clients = clients;
        this.name = name;
    }

    <T> void send(Call<T> call, Consumer<Reply<T>> then) {
        send(call, TIMEOUT_MILLIS, then);
    }

    <T> void send(Call<T> call, long timeoutMillis, Consumer<Reply<T>> then) {
        if (connection == null || connection.isClosed()) connection = connect();
        if (connection == null) {
            clients.later(() -> then.accept(Reply.none()));
            return;
        }
        boolean overlaps = clients.openSteps > 1;
        Runnable giveUp =
                connection.send(
                        call,
                        reply -> {
                            ClientOperation.Result result =
                                    reply.isRetriable()
                                            ? ClientOperation.Result.UNKNOWN
                                            : ClientOperation.Result.OK;
                            clients.run
                                    .counts()
                                    .transactionEnded(call.onlyReads(), result, overlaps);
                            clients.run
                                    .world()
                                    .logEvent(
                                            0,
                                            name
                                                    + " gets for "
                                                    + call
                                                    + ": "
                                                    + reply.error().name()
                                                    + " "
                                                    + reply.body().orElse(null));
                            then.accept(reply);
                        });
        clients.after(timeoutMillis, giveUp);
    }

    private @Nullable KafkaConnection connect() {
        List<Integer> serving = clients.gateways.serving();
        if (serving.isEmpty()) return null;
        int place = clients.random.pick(serving);
        clients.run.world().logEvent(place, "gets a connection of " + name);
        return new KafkaConnection(clients.gateways.connect(place));
    }

    /// Repeats the call through other nodes for as long as Kafka's clients would.
    <T> void insist(Call<T> call, Consumer<Reply<T>> then) {
        send(
                call,
                reply -> {
                    if (!reply.isRetriable()) {
                        then.accept(reply);
                        return;
                    }
                    repetitions++;
                    disconnect();
                    clients.later(() -> insist(call, then));
                });
    }

    /// Like [#insist], for a call that nothing may refuse.
    <T> void require(Call<T> call, Consumer<T> then) {
        insist(
                call,
                reply -> {
                    expect(call, reply, List.of());
                    if (reply.isOk()) then.accept(reply.value());
                });
    }

    void expect(Call<?> call, Reply<?> reply, List<Errors> allowed) {
        clients.check(
                reply.isOk() || reply.isRetriable() || allowed.contains(reply.error()),
                ViolationCollector.DEFECT,
                "%s got %s for %s",
                name,
                reply.error().name(),
                call);
    }

    /// How often [#insist] has repeated a call. The earlier copy may still take effect.
    int repetitions() {
        return repetitions;
    }

    void disconnect() {
        if (connection != null) connection.close();
    }
}
