package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.time.CurrentTime;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the catalog from the system group, page by page, if this node holds no replica of it: when
/// a peer knows a newer version, when a request did not fit the catalog, and at the first start.
///
/// Of a large catalog it reads only the changes ([CatalogChangeReads]), after one whole read.
///
/// A catalog read in pages is as new as its oldest page. Rows that changed during the read have a
/// newer version, and are read again once a peer reports it.
public final class CatalogFetcher implements CatalogActor {
    /// Starts a read.
    public static final Timer FETCH = new Timer("read-map");

    /// How long the local replica may stay behind the peers without progress before the catalog is
    /// read from another node.
    private static final Duration MAX_LAG_WITHOUT_PROGRESS = Duration.ofSeconds(3);

    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(300);

    private final Catalog catalog;
    private final SystemTableRequests calls;
    private final SortedMap<Bytes, Bytes> rows = new TreeMap<>();
    private @Nullable RequestId pendingCall;
    private long oldestPageIndex;
    private boolean readingChanges;
    private boolean hasReadAll;
    private long peerVersionSeen;
    private boolean newestRequired;
    private boolean systemReplicaHere;
    private boolean refreshWanted;
    private boolean refreshing;
    private boolean watchingProgress;
    private long versionAtWatchStart;

    public CatalogFetcher(Catalog catalog, SystemTableRequests calls) {
        this.catalog = catalog;
        this.calls = calls;
    }

    /// A peer knows this version of the catalog. Returns whether a read is due.
    public boolean peerVersionSeen(long version) {
        peerVersionSeen = Math.max(peerVersionSeen, version);
        return isFetchDue();
    }

    /// A request did not fit the catalog. Returns whether a read is due.
    public boolean catalogIsStale() {
        newestRequired = true;
        // The request would be refused before the wait for the local replica's progress ends.
        return isFetchDue()
                || (watchingProgress && pendingCall == null && peerVersionSeen > catalog.version());
    }

    /// Asks for a linearizable read that begins after this call, even if a local replica has the
    /// catalog.
    public void refresh() {
        refreshWanted = true;
        refreshing = false;
    }

    /// Whether the read that [#refresh] asked for is complete.
    public boolean isRefreshed() {
        return !refreshWanted;
    }

    /// Whether a replica of the system group runs here: then its applied state is the catalog.
    public void systemReplicaHere(boolean here) {
        systemReplicaHere = here;
    }

    private boolean isFetchDue() {
        if (pendingCall != null) return false;
        if (refreshWanted) return true;
        if (systemReplicaHere) return peerVersionSeen > catalog.version() && !watchingProgress;
        return newestRequired || peerVersionSeen > catalog.version() || catalog.version() == 0;
    }

    /// A replica of the system group that was removed without noticing makes no progress, and would
    /// keep this node's catalog at an old version. After a while without progress the catalog is
    /// read from another node.
    private boolean hasStoppedProgressing(Outbox<NoMessage> out) {
        if (!watchingProgress) {
            watchingProgress = true;
            versionAtWatchStart = catalog.version();
            out.schedule(FETCH, MAX_LAG_WITHOUT_PROGRESS);
            return false;
        }
        watchingProgress = false;
        return catalog.version() == versionAtWatchStart && peerVersionSeen > versionAtWatchStart;
    }

    @Override
    public void timerFired(CurrentTime now, Outbox<NoMessage> out) {
        if (refreshWanted && pendingCall == null) {
            refreshing = true;
            newestRequired = true;
            watchingProgress = false;
        } else if (systemReplicaHere
                && pendingCall == null
                && peerVersionSeen > catalog.version()) {
            if (!hasStoppedProgressing(out)) return;
            newestRequired = true;
        } else if (!isFetchDue()) {
            watchingProgress = false;
            return;
        }
        rows.clear();
        oldestPageIndex = Long.MAX_VALUE;
        readingChanges = hasReadAll && catalog.rows().size() >= CatalogChanges.LARGE_CATALOG;
        if (readingChanges) read(now, CatalogChangeReads.since(catalog.version()), out);
        else fetchPage(now, Bytes.EMPTY, out);
    }

    private void fetchPage(CurrentTime now, Bytes after, Outbox<NoMessage> out) {
        read(now, new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, after), out);
    }

    private void read(CurrentTime now, Query query, Outbox<NoMessage> out) {
        boolean newest = newestRequired || peerVersionSeen <= catalog.version();
        Request request =
                newest ? calls.read(now, query) : calls.readAtLeast(now, query, peerVersionSeen);
        pendingCall = request.id();
        out.call(request);
    }

    @Override
    public void answered(
            CurrentTime now, RequestId call, NodeOutcome outcome, Outbox<NoMessage> out) {
        if (!call.equals(pendingCall)) return;
        calls.answered(call);
        pendingCall = null;
        boolean read =
                outcome instanceof Outcome.Done done
                        && done.result() instanceof Result.Rows page
                        && (readingChanges
                                ? addChanges(now, page, out)
                                : addPage(now, done, page, out));
        if (!read) out.schedule(FETCH, PAUSE_AFTER_FAILURE);
    }

    private boolean addChanges(CurrentTime now, Result.Rows answer, Outbox<NoMessage> out) {
        readingChanges = false;
        Optional<CatalogChanges> changes = CatalogChangeReads.in(answer);
        if (changes.isEmpty()) {
            fetchPage(now, Bytes.EMPTY, out);
        } else {
            catalog.apply(changes.get());
            finishRead(out);
        }
        return true;
    }

    private boolean addPage(
            CurrentTime now, Outcome.Done done, Result.Rows page, Outbox<NoMessage> out) {
        oldestPageIndex = Math.min(oldestPageIndex, done.position().position().index());
        page.rows().forEach(row -> rows.put(row.key(), row.value()));
        if (!page.continuation().isEmpty()) {
            fetchPage(now, page.continuation(), out);
            return true;
        }
        if (rows.isEmpty()) return false;
        catalog.replaceAll(rows, oldestPageIndex);
        rows.clear();
        hasReadAll = true;
        finishRead(out);
        return true;
    }

    private void finishRead(Outbox<NoMessage> out) {
        newestRequired = false;
        if (refreshing) refreshWanted = false;
        if (isFetchDue()) out.schedule(FETCH, Duration.ZERO);
    }

    @Override
    public ActorStatus status() {
        return new ActorStatus(
                pendingCall == null ? "idle" : "reading",
                0,
                0,
                catalog.version(),
                peerVersionSeen,
                NodeId.NONE,
                "");
    }

    @Override
    public void checkInvariants() {}
}
