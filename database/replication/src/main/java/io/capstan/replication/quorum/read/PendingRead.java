package io.capstan.replication.quorum.read;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.SeenRows;
import io.capstan.replication.merge.ReadPage;
import io.capstan.replication.quorum.message.ReplicaFrontier;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A pending read: which replicas it has asked, their answers, and the state of the repair.
final class PendingRead {
    /// The answer of one member: its rows, or only their digest.
    static final class MemberAnswer {
        final long digest;
        final @Nullable ReadPage page;

        MemberAnswer(long digest, @Nullable ReadPage page) {
            this.digest = digest;
            this.page = page;
        }
    }

    final Request request;
    final Query query;
    final int needed;

    /// When the read began, by the hybrid clock; no answer is older.
    final HybridTime startTime;

    final long startNanos;
    final long deadlineNanos;

    /// What earlier parts of the same scan have found.
    final ReadResult found;

    /// A later part of a scan that has met many deleted rows: the replicas leave out those that
    /// they all hold. This replica reads its own rows last, when it knows what the others hold.
    final boolean skipsDeletedRows;

    /// The replicas that were asked, in this order.
    final List<ReplicaId> asked = new ArrayList<>();

    /// The numbers of its messages.
    final List<Long> correlationIds = new ArrayList<>();

    final SortedMap<ReplicaId, MemberAnswer> answers = new TreeMap<>();

    /// The replicas that were asked for full rows after their digest differed.
    final SortedSet<ReplicaId> pagesAwaited = new TreeSet<>();

    /// What each member held at least before it read its rows; only if deleted rows are skipped.
    final SortedMap<ReplicaId, DotSet> held = new TreeMap<>();

    /// The deleted rows that this replica skipped.
    SeenRows skipped = SeenRows.NONE;

    ReplicaFrontier frontier = ReplicaFrontier.NONE;

    /// The time up to which this replica held everything that other members coordinated.
    HybridTime completeUntil = HybridTime.ZERO;

    /// When the members were asked for summaries, because together they did not prove that they
    /// hold what the session has seen; zero if they were not.
    HybridTime summariesRequestedAt = HybridTime.ZERO;

    /// The summaries show that this replica holds what the session has seen.
    boolean sessionStateFound;

    /// Of the long pages among its answers.
    long heldBytes;

    long speculateAtNanos;
    boolean widened;

    /// The merged rows of all answers, once the repair has begun.
    @Nullable ReadPage merged;

    /// The replicas that hold all merged rows.
    final SortedSet<ReplicaId> holders = new TreeSet<>();

    /// The ticket of the repair of this replica's own rows; 0 if there is none.
    long repairTicket;

    PendingRead(
            Request request,
            Query query,
            int needed,
            HybridTime startTime,
            long startNanos,
            long deadlineNanos) {
        this(
                request,
                query,
                needed,
                startTime,
                startNanos,
                deadlineNanos,
                ReadResult.NOTHING,
                false);
    }

    private PendingRead(
            Request request,
            Query query,
            int needed,
            HybridTime startTime,
            long startNanos,
            long deadlineNanos,
            ReadResult found,
            boolean skipsDeletedRows) {
        this.request = request;
        this.query = query;
        this.needed = needed;
        this.startTime = startTime;
        this.startNanos = startNanos;
        this.deadlineNanos = deadlineNanos;
        this.found = found;
        this.skipsDeletedRows = skipsDeletedRows;
    }

    /// The same read from its beginning, at another time.
    PendingRead restarted(HybridTime now) {
        return new PendingRead(
                request, query, needed, now, startNanos, deadlineNanos, found, skipsDeletedRows);
    }

    /// The rest of the scan, which skips deleted rows.
    PendingRead next(Query.Scan rest, ReadResult foundSoFar, HybridTime now, long nowNanos) {
        return new PendingRead(
                request, rest, needed, now, nowNanos, deadlineNanos, foundSoFar, true);
    }

    DotSet heldBy(ReplicaId member) {
        return held.getOrDefault(member, new DotSet());
    }

    /// Whether all answers so far have the same digest.
    boolean isUnanimous() {
        long first = answers.values().iterator().next().digest;
        return answers.values().stream().allMatch(each -> each.digest == first);
    }

    /// The rows of any answer; null while there are only digests.
    @Nullable ReadPage anyPage() {
        for (MemberAnswer each : answers.values()) if (each.page != null) return each.page;
        return null;
    }

    /// The rows behind an answer: its own, or those of another answer with the same digest.
    @Nullable ReadPage pageOf(MemberAnswer answer) {
        if (answer.page != null) return answer.page;
        for (MemberAnswer each : answers.values())
            if (each.page != null && each.digest == answer.digest) return each.page;
        return null;
    }
}
