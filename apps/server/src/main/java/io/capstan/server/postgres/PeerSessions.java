package io.capstan.server.postgres;

import io.capstan.kernel.actor.Liveness;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.NodeStatus.PeerStatus;
import io.capstan.server.admin.AdminResponse;
import io.capstan.server.admin.PeerHttp;
import io.capstan.sql.store.WaitLimit;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Asks the [SessionPages] of all other nodes at once.
public record PeerSessions(Supplier<CompletableFuture<NodeStatus>> status, PeerHttp http) {
    /// A node that has not answered by then is left out.
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final long CHECK_MILLIS = 50;
    private static final String BUSY = "this node is too busy to ask the others";

    /// Without a value, `problem` completes the sentence "node n2 ...".
    private record Answer<T>(String node, @Nullable T value, String problem) {}

    /// Passes each node's name and answer to `settles`, until that returns true. If it never does,
    /// `warnings` learns of the nodes that gave none.
    <T> void ask(
            String path,
            String body,
            Function<String, T> decode,
            BiPredicate<String, T> settles,
            WaitLimit limit,
            Consumer<String> warnings) {
        askAll(
                path,
                body,
                decode,
                settles,
                limit,
                problem ->
                        warnings.accept(
                                problem
                                        + (problem.equals(BUSY) ? "; their" : "; its")
                                        + " sessions are left out"));
    }

    /// The same, but the warnings do not say what follows from a missing answer.
    <T> void askAll(
            String path,
            String body,
            Function<String, T> decode,
            BiPredicate<String, T> settles,
            WaitLimit limit,
            Consumer<String> warnings) {
        List<PeerStatus> peers = peers(limit, warnings);
        BlockingQueue<Answer<T>> answers = new LinkedBlockingQueue<>();
        for (PeerStatus peer : peers) {
            var _ = ask(peer, path, body, decode, TIMEOUT).thenAccept(answers::add);
        }
        List<String> problems = new ArrayList<>();
        for (int left = peers.size(); left > 0; left--) {
            Answer<T> answer = take(answers, limit);
            T value = answer.value();
            if (value == null) problems.add("node " + answer.node() + " " + answer.problem());
            else if (settles.test(answer.node(), value)) return;
        }
        problems.stream().sorted().forEach(warnings);
    }

    /// Does not wait for the answer, which is empty after any failure.
    <T> CompletableFuture<Optional<T>> askOne(
            String node,
            String path,
            String body,
            Function<String, T> decode,
            Duration timeout,
            WaitLimit limit) {
        for (PeerStatus peer : peers(limit, _ -> {}))
            if (peer.name().equals(node))
                return ask(peer, path, body, decode, timeout)
                        .thenApply(answer -> Optional.ofNullable(answer.value()));
        return CompletableFuture.completedFuture(Optional.empty());
    }

    List<PeerStatus> peers(WaitLimit limit, Consumer<String> warnings) {
        BlockingQueue<List<PeerStatus>> found = new LinkedBlockingQueue<>();
        CompletableFuture<NodeStatus> own =
                status.get().copy().orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        var _ = own.handle((now, failure) -> found.add(failure == null ? now.peers() : List.of()));
        List<PeerStatus> peers = take(found, limit);
        if (own.isCompletedExceptionally()) warnings.accept(BUSY);
        return peers;
    }

    private <T> CompletableFuture<Answer<T>> ask(
            PeerStatus peer,
            String path,
            String body,
            Function<String, T> decode,
            Duration timeout) {
        if (peer.liveness() == Liveness.DEAD) return without(peer, "does not answer");
        if (peer.admin().isEmpty()) return without(peer, "has not published an admin address");
        HttpRequest request;
        try {
            request =
                    HttpRequest.newBuilder(http.uri(peer.admin(), path))
                            .header(SessionPages.NODE_HEADER, peer.id().toString())
                            .POST(HttpRequest.BodyPublishers.ofString(body))
                            .timeout(timeout)
                            .build();
        } catch (IllegalArgumentException _) {
            return without(peer, "has the invalid admin address " + peer.admin());
        }
        return http.client()
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> read(peer, response, decode))
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(
                        _ -> without(peer, "does not answer at its admin address " + peer.admin()));
    }

    private static <T> Answer<T> read(
            PeerStatus peer, HttpResponse<String> response, Function<String, T> decode) {
        return switch (response.statusCode()) {
            case AdminResponse.OK -> new Answer<>(peer.name(), decode.apply(response.body()), "");
            case AdminResponse.NOT_FOUND ->
                    new Answer<>(peer.name(), null, "runs an older version of Capstan");
            default ->
                    new Answer<>(
                            peer.name(),
                            null,
                            "answers with status " + response.statusCode() + " at " + peer.admin());
        };
    }

    private static <T> CompletableFuture<Answer<T>> without(PeerStatus peer, String problem) {
        return CompletableFuture.completedFuture(new Answer<>(peer.name(), null, problem));
    }

    private static <T> T take(BlockingQueue<T> queue, WaitLimit limit) {
        while (true) {
            try {
                T next = queue.poll(CHECK_MILLIS, TimeUnit.MILLISECONDS);
                if (next != null) return next;
            } catch (InterruptedException _) {
                // Sessions are stopped through their limit, never by an interrupt.
            }
            limit.check();
        }
    }
}
