package io.capstan.redis.session;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.redis.cluster.Waiters;
import io.capstan.redis.command.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Lets this node's blocked clients pop before the client that has pushed is answered, as in Redis.
/// So its next command cannot take their element.
final class WaitersFirst {
    /// The push has succeeded, so its reply does not wait for a failover.
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final Client client;
    private final List<Waiters.Waiter> concerned = new ArrayList<>(0);
    private String push = "";

    WaitersFirst(Client client) {
        this.client = client;
    }

    /// The client is about to send this command.
    void note(Command command, List<Bytes> words) {
        Waiters waiters = client.database.waiters();
        if (!waiters.needsEvents() || !command.is(Command.Flag.WRITES)) return;
        for (Waiters.Waiter each : waiters.firstFor(command.keys().in(words))) {
            if (!concerned.contains(each)) concerned.add(each);
            push = command.name();
        }
    }

    /// Whether the next command of a pipeline may go with those noted. Pushes still share an entry.
    boolean mayFollow(Command command, List<Bytes> words) {
        return concerned.isEmpty()
                || command.name().equals(push)
                || (!command.freesSpace()
                        && client.database.waiters().firstFor(command.keys().in(words)).isEmpty());
    }

    <T> Promise<T> after(Promise<T> write) {
        if (concerned.isEmpty()) return write;
        return write.then(result ->
                client.shared.within(
                        PATIENCE,
                        Promise.all(concerned, WaitersFirst::look).map(_ -> result),
                        result));
    }

    private static Promise<Promise.Nothing> look(Waiters.Waiter waiter) {
        Promise<Promise.Nothing> looked = new Promise<>();
        waiter.lookAgain(() -> looked.complete(Promise.Nothing.NOTHING));
        return looked;
    }
}
