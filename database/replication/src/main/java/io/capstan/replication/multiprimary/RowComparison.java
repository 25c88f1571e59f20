package io.capstan.replication.multiprimary;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.shard.Member;
import io.capstan.core.time.LatestWrites;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.merge.MerkleTree;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Compare;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Differences;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Compares this replica's rows with those of one member, part by part, and copies the newer ones.
/// For each part it first compares the root of a [MerkleTree], then the leaves. At the end, this
/// replica holds every write that the member held at the beginning.
///
/// Until then single rows are ahead of the writes held. Whoever reads them inherits all that the
/// member held, so no session sees an effect without its cause.
final class RowComparison {
    static final Timer COMPARE = new Timer("compare");

    /// The pause after each part.
    private static final long PAUSE_NANOS = 10_000_000;

    /// After so many attempts at one part, the comparison ends and another member gets its turn.
    private static final int MAX_ATTEMPTS = 3;

    private static final class Run {
        final Member member;
        Bytes after = Bytes.EMPTY;

        /// What the member held when it read its first rows.
        @Nullable VersionVector theirs;

        @Nullable MerkleTree tree;
        long ticket;
        long correlationId;
        int attempts;

        Run(Member member) {
            this.member = member;
        }
    }

    private final PrimaryState state;
    private final DeliveryLog log;
    private @Nullable Run run;

    RowComparison(PrimaryState state, DeliveryLog log) {
        this.state = state;
        this.log = log;
    }

    boolean isRunning() {
        return run != null;
    }

    void begin(Member member) {
        run = new Run(member);
        state.schedule(COMPARE, 0);
    }

    void membersChanged() {
        run = null;
    }

    /// Starts the next part, or repeats one that got no answer.
    void timerFired() {
        Run of = run;
        if (of == null) return;
        if (state.isDead(of.member) || ++of.attempts > MAX_ATTEMPTS) {
            run = null;
            return;
        }
        of.correlationId = 0;
        state.schedule(COMPARE, state.timeoutNanos() / 2);
        if (of.ticket != 0 || log.isFull() || state.diskLevel.isFull()) return;
        Query part = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, MerkleTree.PART_ROWS, of.after);
        of.ticket = state.out.fetch(new FetchRequest.Rows(part, log.durable()));
    }

    /// Whether the ticket was ours.
    boolean fetched(long ticket, FetchResult answer) {
        Run of = run;
        if (of == null || of.ticket != ticket) return false;
        of.ticket = 0;
        if (!(answer instanceof FetchResult.Rows found)) return true;
        MerkleTree tree =
                new MerkleTree(state.descriptor.partitioning(), found.rows(), found.continuation());
        of.tree = tree;
        boolean isSmall = found.rows().size() <= MerkleTree.LEAF_ROWS;
        ask(of, isSmall ? tree.leaves() : List.of(tree.root()), !isSmall);
        return true;
    }

    private void ask(Run of, List<MerkleTree.Range> ranges, boolean rootOnly) {
        of.correlationId = state.nextCorrelationId(log.hardState().starts());
        state.send(
                of.member,
                new Compare(state.epoch(), of.correlationId, of.after, ranges, rootOnly));
        state.schedule(COMPARE, state.timeoutNanos());
    }

    void differencesReceived(Differences answer) {
        Run of = run;
        if (of == null || of.tree == null || of.correlationId != answer.correlationId()) return;
        if (answer.found().leavesWanted()) {
            ask(of, of.tree.leaves(), false);
            return;
        }
        VersionVector theirs = of.theirs == null ? answer.atLeast() : of.theirs;
        of.theirs = theirs;
        copyNewerRows(of.tree, answer);
        of.after = answer.found().reachedKey();
        of.correlationId = 0;
        of.attempts = 0;
        if (of.after.isEmpty()) finish(theirs, answer.past());
        else state.schedule(COMPARE, PAUSE_NANOS);
    }

    private void copyNewerRows(MerkleTree part, Differences answer) {
        Map<Bytes, VersionedRow> ours = new LinkedHashMap<>();
        for (VersionedRow row : part.rows()) ours.put(row.key(), row);
        List<VersionedRow> newer = new ArrayList<>();
        for (VersionedRow row : answer.found().rows()) {
            VersionedRow here = ours.get(row.key());
            if (here == null || !CellRows.merge(state.policy.conflict(), here, row).equals(here))
                newer.add(row);
        }
        if (newer.isEmpty()) return;
        LatestWrites past = answer.past().merge(answer.atMost().inShard(state.shard()));
        log.append(Delivery.copiedRows(newer, answer.atMost(), past));
    }

    private void finish(VersionVector theirs, LatestWrites past) {
        run = null;
        state.mark(MultiPrimaryMark.CAUGHT_UP_BY_COMPARISON);
        log.append(Delivery.withoutRows(Delivery.Kind.CAUGHT_UP, theirs, past));
    }
}
