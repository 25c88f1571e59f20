package io.capstan.server.saga;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.LocalNode;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.saga.engine.SagaEngine;
import io.capstan.saga.engine.SagasForSql;
import io.capstan.saga.engine.port.SagaPorts;
import io.capstan.saga.engine.port.SqlSessions;
import io.capstan.saga.http.JdkHttpCaller;
import io.capstan.server.port.network.EventLoops;
import io.capstan.server.postgres.ClusterSessions;
import io.capstan.server.secret.NodeSecrets;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import io.capstan.server.service.NodeService;
import io.capstan.server.telemetry.NodeMetrics;
import io.capstan.sql.api.OpenSessionRequest;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/// The sagas of one node: gives the engine its threads, HTTP calls, SQL sessions and grants, and
/// takes the clients' requests off the host's thread.
public final class NodeSagas implements NodeService {
    /// Requests that are being answered; a further one is refused with `CAP-1103`.
    private static final int MAX_REQUESTS = 1_024;

    private static final long HEAP_PER_REQUEST_BYTE = 8;

    private final Semaphore openRequests = new Semaphore(MAX_REQUESTS);

    /// Not virtual threads: a few long SQL statements would keep all others from running.
    private final ExecutorService threads =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("capstan-saga").factory());

    private final NodeMemory memory;
    private final CapstanClient client;
    private final JdkHttpCaller http;
    private final SagaAccess access;
    private final SagaEngine engine;
    private final SagaRequests requests;

    public NodeSagas(
            String name,
            LocalNode node,
            JdkHttpCaller http,
            ClusterSessions sql,
            Optional<NodeSecurity> security,
            NodeMemory memory,
            NodeSecrets secrets) {
        this.memory = memory;
        LocalNode trusted =
                security.map(secure -> secure.access().actingAs(Caller.INTERNAL, node))
                        .orElse(node);
        client = CapstanClient.builder().buildFor(trusted, () -> TraceContext.NONE);
        this.http = http;
        access = new SagaAccess(security);
        engine =
                new SagaEngine(
                        client,
                        new SagaPorts(name, threads, http, asOwner(sql), access, memory, secrets));
        secrets.register(engine.secrets());
        requests = new SagaRequests(engine, access);
        sql.useSagas(new SagasForSql(engine));
    }

    private static SqlSessions asOwner(ClusterSessions sql) {
        return (user, database, settings, sqlClient) ->
                sql.open(
                        new OpenSessionRequest(user, database, settings, sql.newProcessId()),
                        new Caller(user, "saga", ""),
                        sqlClient,
                        () -> TraceContext.NONE);
    }

    @Override
    public synchronized void start(EventLoops loops) {
        if (!threads.isShutdown()) engine.start();
    }

    /// Called on the host's thread.
    public void tablesChanged(Collection<TableEntry> tables) {
        engine.tablesChanged(tables);
    }

    /// Called on the host's thread. `reply` is called once, on any thread.
    public void requested(Request request, Bytes body, Consumer<NodeOutcome> reply) {
        Optional<Caller> sender = access.sender(request);
        if (sender.isEmpty())
            reply.accept(
                    new Refusal(ErrorCode.NOT_READY, "the request's connection has ended; retry"));
        else if (threads.isShutdown())
            reply.accept(
                    new Refusal(
                            ErrorCode.NODE_STOPS, "the node is shutting down; connect to another"));
        else if (!openRequests.tryAcquire())
            reply.accept(
                    new Refusal(
                            ErrorCode.OVERLOADED,
                            "the node is answering "
                                    + MAX_REQUESTS
                                    + " requests about sagas; try again later"));
        else Thread.startVirtualThread(() -> reply.accept(answer(sender.get(), body)));
    }

    private NodeOutcome answer(Caller sender, Bytes body) {
        try (MemoryAccount decoded = memory.openAccount()) {
            if (!decoded.tryTake(HEAP_PER_REQUEST_BYTE * body.length()))
                return new Refusal(
                        ErrorCode.OVERLOADED,
                        "the node's memory_budget is used up; try again later, or ask another node");
            return requests.answer(sender, body);
        } catch (RuntimeException defect) {
            System.getLogger("capstan.saga")
                    .log(System.Logger.Level.ERROR, "a request about sagas has failed", defect);
            return new Outcome.Unknown("the node has failed to answer; its log says why");
        } finally {
            openRequests.release();
        }
    }

    @Override
    public void registerMetrics(NodeMetrics metrics) {
        metrics.registerSagas(engine::counts, http::openBreakers);
    }

    /// Other nodes take over the sagas that this one runs.
    @Override
    public synchronized void drain() {
        if (threads.isShutdown()) return;
        engine.close();
        http.close();
        client.close();
        threads.shutdown();
    }
}
