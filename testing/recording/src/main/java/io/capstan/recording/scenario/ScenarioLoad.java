package io.capstan.recording.scenario;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The command `load T LEVEL`: for the time T, a client at each node writes its own key and reads
/// the keys of all at this level. The results depend on timing, so only `judge` looks at them. The
/// simulator and real nodes both run it.
public final class ScenarioLoad {
    private static final long INTERVAL_NANOS = 250_000_000;
    private static final int REQUESTS_PER_WRITE = 3;

    /// Sends a request for a process, and records it for `judge`.
    public interface Sender {
        /// Calls `then` on the thread of the scenario.
        void send(String process, ScenarioRequest request, Consumer<NodeOutcome> then);
    }

    /// Lets time pass, and delivers the outcomes that arrive.
    public interface Delay<E extends Exception> {
        void pass(long nanos) throws E;
    }

    private final List<Client> clients = new ArrayList<>();
    private final Sender sender;

    public ScenarioLoad(int nodes, Sender sender) {
        this.sender = sender;
        for (int node = 1; node <= nodes; node++) clients.add(new Client(node));
    }

    /// Requests that are under way at the end continue during the next commands.
    public <E extends Exception> void run(CommandArguments words, Delay<E> delay) throws E {
        long nanos = words.nanos();
        Consistency level = CommandArguments.level(words.next("a level"));
        for (long left = nanos; left > 0; left -= INTERVAL_NANOS) {
            for (Client client : clients) if (!client.waiting) client.sendNext(level);
            delay.pass(Math.min(left, INTERVAL_NANOS));
        }
    }

    /// After an unknown outcome it continues as a new process: the request may still take effect.
    private final class Client {
        private final int node;
        private int requests;
        private int reads;
        private int process = 1;
        private boolean waiting;

        Client(int node) {
            this.node = node;
        }

        void sendNext(Consistency level) {
            String command =
                    requests++ % REQUESTS_PER_WRITE == 0
                            ? "put load" + node + " v" + requests
                            : "get load" + (reads++ % clients.size() + 1) + " " + level;
            CommandArguments words = new CommandArguments(command + " for 1s at n" + node);
            waiting = true;
            sender.send(
                    "n" + node + "." + process,
                    ScenarioRequest.of(words.next("a verb"), words),
                    outcome -> {
                        waiting = false;
                        if (outcome instanceof Outcome.Unknown) process++;
                    });
        }
    }
}
