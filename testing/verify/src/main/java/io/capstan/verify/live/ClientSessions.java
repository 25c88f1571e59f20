package io.capstan.verify.live;

import io.capstan.client.ClientOptions;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The connections of one client. A roaming client changes the node for each operation and carries
/// its session token along, like an application behind a load balancer.
final class ClientSessions implements AutoCloseable {
    /// Deadline of an operation. After it a read has failed, and a write has an unknown outcome.
    static final Duration DEADLINE = Duration.ofSeconds(3);

    /// Retries early, so that lost replies test whether retries are harmless.
    private static final ClientOptions OPTIONS =
            new ClientOptions(
                    1,
                    16,
                    Duration.ofMillis(200),
                    Duration.ofMillis(1_200),
                    Duration.ofMillis(5),
                    Duration.ofMillis(200));

    private final List<CapstanClient> clients = new ArrayList<>();
    private final List<List<Address>> stations;
    private int currentClient;

    /// `stations`: address lists, used in turn for successive operations; within one list the
    /// session chooses the node. It asks no others, so that a fault hits the clients that it is
    /// meant for.
    ClientSessions(List<List<Address>> stations) {
        this.stations = stations;
        startAnew();
    }

    /// Begins a session that has seen nothing.
    void startAnew() {
        close();
        clients.clear();
        for (List<Address> contacts : stations)
            clients.add(
                    CapstanClient.builder()
                            .contacts(contacts)
                            .direct(false)
                            .options(OPTIONS)
                            .deadline(DEADLINE)
                            .build());
    }

    /// A client checks the answers of replicas that may lie only for tables that it has opened.
    void open(String table) {
        try {
            for (CapstanClient client : clients) client.table(table);
        } catch (CapstanException e) {
            throw new LiveRunException("cannot open the table: " + e.getMessage(), e);
        }
    }

    /// The connection for the next operation.
    CapstanClient next() {
        if (clients.size() > 1) switchNode();
        return clients.get(currentClient);
    }

    /// Switches to the next node, unless that cannot import the session; then nothing changes.
    private void switchNode() {
        int next = (currentClient + 1) % clients.size();
        try {
            clients.get(next).importSession(clients.get(currentClient).exportSession());
            currentClient = next;
        } catch (CapstanException e) {
            // The node is down or cut off; the next operation tries again.
        }
    }

    @Override
    public void close() {
        clients.forEach(CapstanClient::close);
    }
}
