package io.capstan.server.job;

import io.capstan.backup.schedule.ScheduledBackups;
import io.capstan.backup.schedule.Targets;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.LocalNode;
import io.capstan.client.net.job.Destinations;
import io.capstan.client.net.job.JobCall;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.secret.SecretHolder;
import io.capstan.core.secret.SecretKeys;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.node.control.StandingLease;
import io.capstan.node.host.Host;
import io.capstan.server.port.network.EventLoops;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import io.capstan.server.service.NodeService;
import io.capstan.server.sink.OwnerRights;
import io.capstan.server.sink.SinkTargets;
import io.capstan.server.telemetry.NodeMetrics;
import io.capstan.serving.TopicWriter;
import io.capstan.serving.job.StandingJobService;
import io.capstan.serving.job.StoredJobs;
import io.capstan.sqlstore.sink.SinkWork;
import io.capstan.sqlstore.sink.TopicTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The standing jobs of one node: gives them threads, rights and destinations, and takes the
/// clients' requests off the host's thread.
public final class NodeJobs implements NodeService {
    /// Requests that are being answered; a further one is refused with `CAP-1103`.
    private static final int MAX_REQUESTS = 32;

    private final Semaphore openRequests = new Semaphore(MAX_REQUESTS);
    private final Optional<NodeSecurity> security;
    private final JobNode node;
    private final StandingJobService service;
    private volatile boolean isClosed;

    public NodeJobs(
            String name,
            LocalNode local,
            Host host,
            NodeMemory memory,
            Destinations destinations,
            TopicWriter.Factory topics,
            Optional<NodeSecurity> security,
            Supplier<SecretKeys> keys) {
        this.security = security;
        LocalNode trusted =
                security.map(secure -> secure.access().actingAs(Caller.INTERNAL, local))
                        .orElse(local);
        node =
                new JobNode(
                        name,
                        CapstanClient.builder().buildFor(trusted, () -> TraceContext.NONE),
                        work -> Thread.ofPlatform().daemon().name("capstan-job").start(work),
                        this::permissionsOf,
                        keys);
        List<StandingWork> works = new ArrayList<>();
        works.add(new ScheduledBackups(node, Targets.within(destinations)));
        var others = new SinkTargets(destinations, Long.toHexString(host.cluster().value()));
        works.add(
                new SinkWork(
                        node,
                        memory,
                        TopicTarget.or(others, node, topics),
                        new OwnerRights(node, security)));
        service = new StandingJobService(node, host.jobLeases(), works, NodeJobs::logDefect);
    }

    private Permissions permissionsOf(String user) {
        return security.isEmpty()
                ? new Permissions(List.of(Grant.EVERYTHING))
                : security.get().roles().permissions(user).orElse(new Permissions(List.of()));
    }

    private static void logDefect(Throwable defect) {
        System.getLogger("capstan.job")
                .log(System.Logger.Level.ERROR, "internal error in a job", defect);
    }

    @Override
    public synchronized void start(EventLoops loops) {
        if (!isClosed) service.start();
    }

    /// All jobs of the cluster by this node's catalog; from any thread.
    public List<StandingLease> known() {
        return service.known();
    }

    public SecretHolder secrets() {
        return new JobSecrets(
                new StoredJobs(node.client()),
                () -> known().stream().map(StandingLease::job).toList());
    }

    /// Called on the host's thread. `reply` is called once, on any thread.
    public void requested(Request request, Bytes body, Consumer<NodeOutcome> reply) {
        Optional<Caller> sender =
                security.isEmpty()
                        ? Optional.of(Caller.INTERNAL)
                        : security.get().access().sender(request);
        if (sender.isEmpty() || isClosed)
            reply.accept(
                    new Refusal(
                            ErrorCode.NODE_STOPS, "the node or the connection is closing; retry"));
        else if (!openRequests.tryAcquire())
            reply.accept(
                    new Refusal(
                            ErrorCode.OVERLOADED,
                            "the node is answering "
                                    + MAX_REQUESTS
                                    + " requests about jobs; try again later"));
        else node.threads().execute(() -> reply.accept(answer(sender.get(), body)));
    }

    private NodeOutcome answer(Caller sender, Bytes body) {
        try {
            JobCall call = JobCall.CODEC.decode(body);
            NodeOutcome outcome = service.answer(sender.user(), call);
            if (call.action() != JobCall.Action.LIST)
                security.ifPresent(
                        secure -> secure.audit().recordChange(sender, call.toString(), outcome));
            return Refusal.asFinal(outcome);
        } catch (MalformedDataException _) {
            return new Refusal(ErrorCode.MALFORMED, "the request about a job is malformed");
        } catch (RuntimeException defect) {
            logDefect(defect);
            return new Outcome.Unknown("the node has failed to answer; its log says why");
        } finally {
            openRequests.release();
        }
    }

    @Override
    public void registerMetrics(NodeMetrics metrics) {
        metrics.registerJobs(this::known);
    }

    /// Other nodes take over the jobs once they find this one dead.
    @Override
    public synchronized void drain() {
        if (isClosed) return;
        isClosed = true;
        service.stop();
        node.client().close();
    }
}
