package io.capstan.server.secret;

import io.capstan.client.Requester;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.LocalNode;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.secret.AccessKey;
import io.capstan.core.secret.SecretKeys;
import io.capstan.core.secret.SecretUnavailable;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.control.JobLeases;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.node.host.NodeStatus;
import io.capstan.server.admin.AdminHttp;
import io.capstan.server.admin.AdminResponse;
import io.capstan.server.admin.PeerHttp;
import io.capstan.server.listener.NodeLoop;
import io.capstan.server.port.Supervisor;
import io.capstan.server.port.network.EventLoops;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import io.capstan.server.service.NodeService;
import io.capstan.server.telemetry.Telemetry;
import io.capstan.serving.cluster.BackgroundJob;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Follows a node's key file, compares its keys with those of the other nodes, starts the
/// [Resealing], and answers the admin port's pages about secrets.
public final class SecretService implements NodeService {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration START_INTERVAL = Duration.ofMillis(50);
    private static final String HAS_KEYS = "has_keys=1";
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(3);

    /// Nodes load a new key a moment apart, which is no problem.
    private static final int CHECKS_BEFORE_LOG = 3;

    /// A restore, or a node that returns with an old file, can add secrets under earlier keys.
    private static final Duration RESEAL_INTERVAL = Duration.ofHours(6);

    private final NodeSecrets secrets;
    private final Optional<NodeSecurity> security;
    private final Telemetry telemetry;
    private final Supplier<CompletableFuture<NodeStatus>> status;
    private final PeerHttp http;
    private final CapstanClient client;
    private final NodeLoop loop;
    private final BackgroundJob job;
    private final Thread checker =
            Thread.ofVirtual()
                    .name("capstan-secrets")
                    .unstarted(() -> Supervisor.run(this::keepChecking, () -> this.stopped));
    private CompletableFuture<SecretCounts> counting =
            CompletableFuture.failedFuture(new CancellationException());
    private volatile long resealAtNanos = System.nanoTime();
    private volatile boolean stopped;

    /// Whether a node without keys must ask its peers. One that gets keys says so when it asks.
    private final AtomicBoolean peersMayHaveKeys = new AtomicBoolean(true);

    private boolean knowsPeers;

    private String lastProblem = "";
    private long checksWithProblem;

    public SecretService(
            NodeSecrets secrets,
            LocalNode node,
            JobLeases leases,
            Supplier<CompletableFuture<NodeStatus>> status,
            Optional<NodeSecurity> security,
            Telemetry telemetry) {
        this.secrets = secrets;
        this.security = security;
        this.status = status;
        this.telemetry = telemetry;
        http = new PeerHttp(security);
        LocalNode trusted =
                security.map(secure -> secure.access().actingAs(Caller.INTERNAL, node))
                        .orElse(node);
        client =
                CapstanClient.builder()
                        .requester(() -> Requester.BACKGROUND)
                        .buildFor(trusted, () -> TraceContext.NONE);
        loop = new NodeLoop(node.loop());
        job =
                new BackgroundJob(
                        loop,
                        leases,
                        LeasedKind.ENCRYPT,
                        "encrypt the stored secrets with the newest key",
                        Duration.ZERO);
        if (security.isPresent()) secrets.register(new StoredAccessKeys(client));
    }

    /// Compares the keys before other services use them.
    @Override
    public void start(EventLoops loops) {
        var _ = compareWithPeers();
        checker.start();
    }

    private void keepChecking() {
        while (!stopped) {
            secrets.reload();
            String difference = compareWithPeers();
            String problem = secrets.report().problem();
            if (secrets.isSettled() && System.nanoTime() - resealAtNanos >= 0) {
                resealAtNanos = System.nanoTime() + RESEAL_INTERVAL.toNanos();
                loop.execute(() -> job.request(_ -> new Resealing(secrets).run(job, loop)));
            }
            logOnce(missingKey().orElse(problem.isEmpty() ? difference : problem));
            LockSupport.parkNanos(this, (knowsPeers ? CHECK_INTERVAL : START_INTERVAL).toNanos());
        }
    }

    private void logOnce(String problem) {
        if (!problem.equals(lastProblem)) checksWithProblem = 0;
        if (!problem.isEmpty() && ++checksWithProblem == CHECKS_BEFORE_LOG)
            telemetry.logSecretProblem(problem);
        lastProblem = problem;
    }

    private Optional<String> missingKey() {
        SecretKeys keys = secrets.get();
        try {
            for (AccessKey key :
                    security.map(secure -> secure.roles().accessKeys()).orElse(List.of()))
                if (!keys.ids().contains(key.stored().keyId())) {
                    var _ = key.secret(keys);
                }
            return Optional.empty();
        } catch (SecretUnavailable missing) {
            return Optional.ofNullable(missing.getMessage());
        }
    }

    /// Returns a problem for the log, or nothing.
    private String compareWithPeers() {
        boolean hasKeys = !secrets.get().ids().isEmpty();
        if (knowsPeers
                && (hasKeys
                        ? secrets.get().isEmpty() || secrets.isSettled()
                        : !peersMayHaveKeys.getAndSet(false))) return "";
        resealAtNanos = System.nanoTime();
        Optional<NodeStatus> now = status.get().handle((own, _) -> Optional.ofNullable(own)).join();
        if (now.isEmpty() || now.get().catalogVersion() == 0) {
            peersMayHaveKeys.set(true);
            return "";
        }
        knowsPeers = true;
        if (hasKeys && secrets.get().isEmpty()) return "";
        Map<String, CompletableFuture<Optional<KeyReport>>> asked = new TreeMap<>();
        for (NodeStatus.PeerStatus peer : now.get().peers())
            if (peer.liveness() != Liveness.DEAD)
                asked.put(peer.name(), ask(peer.admin(), hasKeys));
        List<KeyReport> reports =
                asked.values().stream().flatMap(each -> each.join().stream()).toList();
        secrets.compareWith(reports, reports.size() == asked.size());
        if (!hasKeys) {
            if (secrets.get().refusal().isPresent() || reports.size() < asked.size())
                peersMayHaveKeys.set(true);
            return "";
        }
        String newest = secrets.report().newest();
        asked.values()
                .removeIf(
                        each -> each.join().filter(its -> its.keys().contains(newest)).isPresent());
        return asked.isEmpty()
                ? ""
                : "key "
                        + newest
                        + " waits for "
                        + String.join(", ", asked.keySet())
                        + "; all nodes need the same key file, and must reach each other's admin ports";
    }

    private CompletableFuture<Optional<KeyReport>> ask(String admin, boolean hasKeys) {
        return CompletableFuture.completedFuture(admin)
                .thenApply(address ->
                        HttpRequest.newBuilder(
                                        http.uri(
                                                address,
                                                KeyReport.PATH + (hasKeys ? "?" + HAS_KEYS : "")))
                                .timeout(PEER_TIMEOUT)
                                .build())
                .thenCompose(request ->
                        http.client().sendAsync(request, HttpResponse.BodyHandlers.ofString()))
                .thenApply(answer ->
                        Optional.of(answer)
                                .filter(its -> its.statusCode() == AdminResponse.OK)
                                .map(its -> KeyReport.parse(its.body())))
                .exceptionally(_ -> Optional.empty());
    }

    public void mountOn(AdminHttp admin) {
        admin.mount(
                KeyReport.PATH,
                query -> {
                    if (query.query().equals(HAS_KEYS)) peersMayHaveKeys.set(true);
                    return CompletableFuture.completedStage(
                            AdminResponse.json(secrets.report().json().toString()));
                });
        admin.mount(SecretCounts.PATH, query -> countsFor(query.caller()));
    }

    /// The ids of sagas are data, so only administrators see names.
    private CompletionStage<AdminResponse> countsFor(Caller viewer) {
        boolean seesNames = security.map(secure -> secure.isAdministrator(viewer)).orElse(true);
        return counts().thenApply(counts -> seesNames ? counts : counts.withoutNames())
                .thenApply(counts -> AdminResponse.json(counts.json().toString()))
                .exceptionally(SecretService::unavailable);
    }

    private static AdminResponse unavailable(Throwable thrown) {
        if (!(thrown.getCause() instanceof CapstanException failure))
            throw new CompletionException(thrown);
        return AdminResponse.error(
                AdminResponse.UNAVAILABLE,
                failure.code().orElse(ErrorCode.NO_ANSWER),
                String.valueOf(failure.getMessage()));
    }

    /// Clients that ask at the same time share one answer.
    private synchronized CompletionStage<SecretCounts> counts() {
        if (counting.isDone())
            counting = CompletableFuture.supplyAsync(this::count, Thread::startVirtualThread);
        return counting;
    }

    private SecretCounts count() {
        SecretCounts counts = SecretCounts.of(secrets.stores());
        if (!counts.byKey().keySet().stream().allMatch(secrets.get().sealingId()::equals))
            resealAtNanos = System.nanoTime();
        return counts;
    }

    @Override
    public synchronized void drain() {
        if (stopped) return;
        stopped = true;
        LockSupport.unpark(checker);
        loop.close();
        http.close();
        client.close();
    }
}
