package io.capstan.client.net;

import io.capstan.client.ClientOptions;
import io.capstan.client.Requester;
import io.capstan.client.net.security.Credentials;
import io.capstan.core.Internal;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.trace.TraceContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Configures and creates a client:
/// `CapstanClient.builder().contact("127.0.0.1:7400").deadline(Duration.ofSeconds(2)).build()`.
/// Each method refuses an invalid value at once, with an [IllegalArgumentException] that names the
/// valid ones.
public final class ClientBuilder {
    private static final Duration MIN_DEADLINE = Duration.ofMillis(1);

    private final List<Address> contacts = new ArrayList<>();
    private ClientOptions options = ClientOptions.DEFAULT;
    private Duration deadline = CapstanClient.DEFAULT_DEADLINE;
    private Optional<Consistency> level = Optional.empty();
    private Optional<Duration> total = Optional.empty();
    private Optional<Credentials> credentials = Optional.empty();
    private boolean isDirect = true;
    private Supplier<Requester> requester = () -> Requester.FOREGROUND;

    ClientBuilder() {}

    /// Adds one of the cluster's nodes, `HOST:PORT`. With several, the client continues as long as
    /// one of them is available.
    public ClientBuilder contact(String address) {
        contacts.add(Address.parse(address));
        return this;
    }

    public ClientBuilder contacts(List<Address> addresses) {
        contacts.addAll(addresses);
        return this;
    }

    /// Whether writes and linearizable gets go straight to the leader of their shard, where the
    /// client can reach it. Default true. With false it connects only to its contacts.
    public ClientBuilder direct(boolean isOn) {
        isDirect = isOn;
        return this;
    }

    /// Marks all requests as bulk work that nobody waits for. A busy node serves others first. When
    /// it refuses such a request for overload, the client waits and sends it again until its
    /// deadline.
    public ClientBuilder background() {
        return requester(() -> Requester.BACKGROUND);
    }

    /// For a client that works for many: `ofThread` is asked on the thread that submits a request
    /// or begins a transaction.
    @Internal
    public ClientBuilder requester(Supplier<Requester> ofThread) {
        requester = ofThread;
        return this;
    }

    /// Connects with TLS and logs in, as a secure cluster requires.
    public ClientBuilder credentials(Credentials user) {
        credentials = Optional.of(user);
        return this;
    }

    /// The deadline of requests without one of their own, from 1 ms to a day. Default 10 s.
    public ClientBuilder deadline(Duration time) {
        deadline = validTime(time);
        return this;
    }

    /// How long everything may take that the client is asked to do, from [#build] on: first
    /// contact, finding the table, the requests themselves. No request goes on beyond it, whatever
    /// deadline of its own it has. For programs that do one thing and end; without it a client has
    /// no end.
    public ClientBuilder totalDeadline(Duration time) {
        total = Optional.of(validTime(time));
        return this;
    }

    private static Duration validTime(Duration time) {
        if (time.compareTo(MIN_DEADLINE) >= 0 && time.compareTo(RequestLimits.MAX_LIFE) <= 0)
            return time;
        throw new IllegalArgumentException(
                "a deadline of "
                        + time
                        + "; one takes "
                        + Durations.format(MIN_DEADLINE)
                        + " to "
                        + Durations.format(RequestLimits.MAX_LIFE));
    }

    /// The default consistency level of reads. If it is not set, each table's own level is used.
    public ClientBuilder level(Consistency usual) {
        level = Optional.of(usual);
        return this;
    }

    /// The most requests in flight, 1 to 256 (default 256); more wait in order.
    public ClientBuilder maxInFlight(int requests) {
        if (requests < 1 || requests > ClientOptions.WINDOW)
            throw new IllegalArgumentException(
                    requests
                            + " requests in flight is out of range; use 1 to "
                            + ClientOptions.WINDOW);
        options = options.withMaxInFlight(requests);
        return this;
    }

    /// All limits and timeouts of the session at once, including `maxInFlight`.
    public ClientBuilder options(ClientOptions clientOptions) {
        options = clientOptions;
        return this;
    }

    /// Creates a client of a node in this process, which is then its only contact. Each request
    /// belongs to the trace that `callerTrace` gives on the thread that submits it.
    public CapstanClient buildFor(LocalNode node, Supplier<TraceContext> callerTrace) {
        return buildFor(
                node,
                new NettyRuntime(node.loop(), node.sessionLoops(), node.requestPort().orElse(null)),
                callerTrace);
    }

    /// The same with clocks and a loop of the caller's choice, as the simulator needs it.
    @Internal
    public CapstanClient buildFor(
            NodeLink node, ClientRuntime runtime, Supplier<TraceContext> callerTrace) {
        return new CapstanClient(
                new ClientEventLoop(node, runtime, callerTrace, requester, options, total),
                deadline,
                level);
    }

    /// Creates the client, which connects at its first request.
    public CapstanClient build() {
        if (contacts.isEmpty())
            throw new IllegalArgumentException(
                    "no contacts; name at least one node, as in contact(\"127.0.0.1:7400\")");
        return new CapstanClient(
                new ClientEventLoop(contacts, options, total, credentials, isDirect, requester),
                deadline,
                level);
    }
}
