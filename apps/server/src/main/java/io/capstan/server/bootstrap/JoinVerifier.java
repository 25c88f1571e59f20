package io.capstan.server.bootstrap;

import io.capstan.core.id.NodeId;
import io.capstan.node.catalog.JoinCheck;
import io.capstan.node.identity.BootstrapMessage;
import io.capstan.server.port.PortFailure;
import io.capstan.server.port.SystemEntropy;
import io.capstan.server.port.network.PortSecurity;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// Verifies that `--join` names nodes of the cluster that the folder belongs to: asks them, and
/// lets [JoinCheck] decide.
///
/// The questions go out at once, while the node recovers. The node becomes ready only after
/// [#verify], so that a late reply never stops a node that has already served requests.
public final class JoinVerifier {
    /// How long to wait for replies after the node has recovered. A node that does not reply in
    /// time counts as unreachable.
    private static final long REPLY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Reply(String address, Optional<BootstrapMessage> answer) {}

    private final JoinCheck check;
    private final String folder;
    private final Consumer<String> warning;
    private final BootstrapClient client;
    private final LinkedBlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
    private final TreeSet<String> pending = new TreeSet<>();

    /// `folder`: the data folder as shown to people. `resolver`: maps an address to the one to
    /// dial. `warning` receives listed nodes of other clusters if the start continues regardless.
    public JoinVerifier(
            JoinCheck check,
            String folder,
            PortSecurity security,
            Function<String, InetSocketAddress> resolver,
            Consumer<String> warning) {
        this.check = check;
        this.folder = folder;
        this.warning = warning;
        NodeId endpoint = NodeId.client(new SystemEntropy().nextLong());
        client =
                new BootstrapClient(
                        endpoint,
                        security,
                        resolver,
                        (from, said) -> replies.add(new Reply(from, said)));
        query(check.listed());
    }

    /// Waits for the replies; throws a [PortFailure] with the reason if the node must not start.
    /// Asks the members known from the folder only if a listed node belongs to another cluster.
    public void verify() {
        awaitReplies();
        if (check.foreignNodes().isEmpty()) return;
        query(check.unlisted());
        awaitReplies();
        check.refusal(folder)
                .ifPresent(why -> {
                    throw new PortFailure(why);
                });
        check.foreignNodes().forEach(warning);
    }

    private void query(Collection<String> addresses) {
        pending.addAll(addresses);
        for (String address : addresses) client.send(address, check.question());
    }

    private void awaitReplies() {
        long until = System.nanoTime() + REPLY_TIMEOUT_NANOS;
        try {
            while (!pending.isEmpty()) {
                Reply next = replies.poll(until - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (next == null) return;
                pending.remove(next.address());
                next.answer().ifPresent(answer -> check.answered(next.address(), answer));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PortFailure("the start was interrupted while it waited for " + pending);
        }
    }
}
