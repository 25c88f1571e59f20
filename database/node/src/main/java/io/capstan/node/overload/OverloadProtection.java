package io.capstan.node.overload;

import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.port.Network;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.wire.RequestMarks;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.dispatch.AdmissionGate;
import io.capstan.node.dispatch.EnteringRequest;
import io.capstan.node.dispatch.RequestDispatcher;
import io.capstan.node.router.Router;
import io.capstan.overload.admission.Admission;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A node's admission, with the cluster's settings. It also makes the node's own background work
/// yield. While nothing waits, it needs no turn of its own.
public final class OverloadProtection implements AdmissionGate, HostPart {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    /// The router keeps no request longer.
    private static final long MAX_TIMEOUT_MILLIS = 60_000;

    /// While the node is busy, each step of its own background work waits this long.
    private static final long BACKGROUND_PAUSE_NANOS = 50 * MILLI;

    private record PausedStep(long dueNanos, Runnable step) {}

    private final Catalog catalog;
    private final Router router;
    private final LoadSigns signs;
    private final RefusalCounts refusals;
    private final Admission<EnteringRequest> admission;
    private final ArrayDeque<PausedStep> pausedSteps = new ArrayDeque<>();
    private long catalogChanges = -1;
    private long nowNanos;
    private long nextSecondNanos = Long.MIN_VALUE;

    /// `name`: the node's.
    public OverloadProtection(
            String name,
            RequestDispatcher requests,
            Catalog catalog,
            Network network,
            ShardPrograms programs,
            LoadSigns signs) {
        this.catalog = catalog;
        router = requests.router();
        this.signs = signs;
        refusals = new RefusalCounts(name, catalog);
        admission =
                new Admission<>(
                        new AdmissionEffects(requests, catalog, network, refusals, programs));
    }

    @Override
    public void entered(EnteringRequest entering, CurrentTime now) {
        followCatalog();
        Request request = entering.request();
        signs.requestEntered(request.table());
        admission.offer(
                entering,
                request,
                entering.user(),
                entering.marks().isBackground(),
                timeoutMillis(entering, now) * MILLI,
                now.monotonicNanos());
    }

    @Override
    public @Nullable NodeOutcome admitCall(
            Request request, String user, CurrentTime now, Supplier<@Nullable NodeOutcome> call) {
        followCatalog();
        signs.requestEntered(request.table());
        return admission.admitCall(request, user, now.monotonicNanos(), call);
    }

    @Override
    public boolean holdsRelayed(Request request, CurrentTime now) {
        signs.requestEntered(request.table());
        if (admission.passesRelayed(request, now.monotonicNanos())) return false;
        var relayed = new EnteringRequest(request, 0, 0, "", RequestMarks.NONE);
        admission.offerRelayed(
                relayed, request, timeoutMillis(relayed, now) * MILLI, now.monotonicNanos());
        return true;
    }

    private static long timeoutMillis(EnteringRequest entering, CurrentTime now) {
        long byExpiry = entering.request().tag().expiry().millis() - now.hybrid().millis();
        long stated = entering.remainingMillis() > 0 ? entering.remainingMillis() : byExpiry;
        return Math.clamp(Math.min(byExpiry, stated), 0, MAX_TIMEOUT_MILLIS);
    }

    @Override
    public void finished(Request request, NodeOutcome outcome, long begunNanos, CurrentTime now) {
        admission.finished(
                request, outcome instanceof Outcome.Done, begunNanos, now.monotonicNanos());
    }

    @Override
    public void run(CurrentTime now) {
        nowNanos = now.monotonicNanos();
        followCatalog();
        admission.setStoreBacklog(signs.storeBacklog());
        admission.run(nowNanos);
        while (!pausedSteps.isEmpty() && pausedSteps.element().dueNanos <= nowNanos)
            pausedSteps.remove().step.run();
        if (admission.waiting() > 0) signs.requestsWait(nowNanos);
        if (nowNanos < nextSecondNanos) return;
        nextSecondNanos = nowNanos + SECOND;
        refusals.secondEnded();
        admission.setMakesRoom(signs.secondEnded(admission.floodedTables(nowNanos)));
    }

    /// Runs a step of the node's own background work: at once, or after a pause if clients wait.
    /// The caller must not offer its next step before this one has run.
    public void inBackground(Runnable step) {
        if (isBusy()) pausedSteps.add(new PausedStep(nowNanos + BACKGROUND_PAUSE_NANOS, step));
        else step.run();
    }

    /// Whether requests of clients wait or are slow, so that background work should yield.
    public boolean isBusy() {
        return admission.isBusy(nowNanos);
    }

    /// The last turn has taken this long.
    public void turnTook(long nanos) {
        admission.turnTook(nanos);
        signs.turnTook(nanos);
    }

    public boolean isBacklogged() {
        return admission.isBacklogged();
    }

    public boolean hasWaitingRequests() {
        return admission.waiting() > 0;
    }

    @Override
    public boolean hasWork() {
        return admission.hasWork();
    }

    @Override
    public long nextTimerNanos() {
        long step = pausedSteps.isEmpty() ? Long.MAX_VALUE : pausedSteps.element().dueNanos;
        return Math.min(step, admission.nextTimerNanos());
    }

    public OverloadStatus status() {
        return new OverloadStatus(
                admission.waiting(),
                admission.pausedClients(),
                signs.bottleneck(),
                admission.status(nowNanos).stream()
                        .map(lane -> new OverloadStatus.Queue(refusals.nameOf(lane.table()), lane))
                        .toList(),
                refusals.recent(),
                refusals.totals(),
                router.retryStatus(nowNanos));
    }

    private void followCatalog() {
        if (catalog.changes() == catalogChanges) return;
        catalogChanges = catalog.changes();
        ClusterSettings settings = ClusterSettings.of(catalog.rows());
        admission.configure(settings.protectsFromOverload(), settings.maxWait().toNanos());
        List<RateLimit> limits = RateLimit.in(catalog.rows());
        SortedMap<TableId, String> tables = new TreeMap<>();
        if (!limits.isEmpty())
            for (TableEntry table : catalog.tables()) tables.put(table.id(), table.name());
        admission.setRateLimits(limits, tables);
    }
}
