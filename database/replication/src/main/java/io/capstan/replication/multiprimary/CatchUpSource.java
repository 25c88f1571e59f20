package io.capstan.replication.multiprimary;

import io.capstan.core.shard.Member;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.merge.RowDifferences;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Compare;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Differences;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Forgotten;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Pull;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Writes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Serves members that catch up from here: with writes from the log, in its order, or with the rows
/// that differ. It works on one request per member; further ones get no answer and are repeated.
///
/// Petersen et al., "Flexible Update Propagation for Weakly Consistent Replication" (1997), 3.
final class CatchUpSource {
    /// A request whose entries or rows are being read. `held`: the durable writes when it arrived.
    private record Lookup(Member member, MultiPrimaryMessage request, VersionVector held) {}

    private final PrimaryState state;
    private final DeliveryLog log;
    private final LogRetention retention;
    private final Reports reports;
    private final Map<Long, Lookup> lookups = new LinkedHashMap<>();

    CatchUpSource(PrimaryState state, DeliveryLog log, LogRetention retention, Reports reports) {
        this.state = state;
        this.log = log;
        this.retention = retention;
        this.reports = reports;
    }

    void membersChanged() {
        lookups.clear();
    }

    private boolean isBusyFor(Member member) {
        return lookups.values().stream().anyMatch(each -> each.member.equals(member));
    }

    void pullReceived(Member member, Pull pull) {
        if (isBusyFor(member)) return;
        retention.memberIsCatchingUp();
        retention
                .coveredIndex(pull.held())
                .ifPresentOrElse(
                        index -> readAfter(index, new Lookup(member, pull, log.held())),
                        () -> sendForgotten(member));
    }

    private void readAfter(long index, Lookup lookup) {
        if (index < log.durable()) lookups.put(log.fetchAfter(index, log.durable()), lookup);
    }

    private void sendForgotten(Member member) {
        state.mark(MultiPrimaryMark.WRITES_FORGOTTEN);
        state.send(member, new Forgotten(state.epoch()));
    }

    void compareReceived(Member member, Compare compare) {
        if (isBusyFor(member)) return;
        retention.memberIsCatchingUp();
        long ticket =
                state.out.fetch(
                        new FetchRequest.Rows(
                                RowDifferences.rowsAfter(compare.after()), log.durable()));
        lookups.put(ticket, new Lookup(member, compare, log.held()));
    }

    /// Whether the ticket was ours.
    boolean fetched(long ticket, FetchResult answer) {
        Lookup lookup = lookups.remove(ticket);
        if (lookup == null) return false;
        if (!log.mayReport()) return true;
        if (lookup.request instanceof Pull pull && answer instanceof FetchResult.Entries found)
            sendWrites(lookup, pull, found.entries());
        if (lookup.request instanceof Compare compare && answer instanceof FetchResult.Rows found)
            sendDifferences(lookup, compare, found);
        return true;
    }

    /// Stops at the end of a comparison of this replica, if the member lacks what that brought: the
    /// writes after it may depend on it.
    private void sendWrites(Lookup lookup, Pull pull, List<Entry> entries) {
        List<Delivery> writes = new ArrayList<>();
        boolean isBlocked = false;
        for (Entry entry : entries) {
            if (entry.kind() != Entry.Kind.COMMAND) continue;
            Delivery next = Delivery.decode(entry.body());
            if (next.kind() == Delivery.Kind.COPIED_ROWS || pull.held().covers(next.vector()))
                continue;
            isBlocked = next.kind() != Delivery.Kind.WRITE;
            if (isBlocked) break;
            writes.add(next);
        }
        if (!writes.isEmpty())
            state.send(
                    lookup.member,
                    new Writes(
                            state.epoch(),
                            reports.progressFor(lookup.member.replica()),
                            pull.held(),
                            writes,
                            true));
        else if (isBlocked) sendForgotten(lookup.member);
        else readAfter(entries.getLast().index(), lookup);
    }

    private void sendDifferences(Lookup lookup, Compare compare, FetchResult.Rows found) {
        RowDifferences differences =
                RowDifferences.find(
                        state.descriptor.partitioning(),
                        compare.after(),
                        compare.ranges(),
                        compare.rootOnly(),
                        found);
        LogPrefix durable = log.durablePrefix();
        state.send(
                lookup.member,
                new Differences(
                        state.epoch(),
                        compare.correlationId(),
                        differences,
                        lookup.held,
                        durable.visible(),
                        durable.past()));
    }
}
