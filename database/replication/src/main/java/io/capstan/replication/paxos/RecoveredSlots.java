package io.capstan.replication.paxos;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.Entry;
import io.capstan.replication.log.ConfigurationHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Combines the promises of phase one into the values that a new leader has to propose.
///
/// ```
/// slot          5     6     7     8
/// acceptor 1    a@2               d@2     established 2
/// acceptor 2    x@1   y@1                 established 1
/// proposed      a     no-op no-op d
/// ```
///
/// A slot gets the value of its highest ballot, and a no-op if it has none. Values below the
/// highest established ballot do not count: that leader saw all that was committed before it. If
/// `y` came back, it would be a write with a timestamp that the leader of ballot 2 has closed.
///
/// A slot is committed only together with all before it, and every later leader recovers such a
/// prefix unchanged. So a timestamp that has to be raised above its predecessor's is never that of
/// a committed slot.
final class RecoveredSlots {
    private final TreeMap<Long, Entry> chosen = new TreeMap<>();
    private final TreeMap<Long, Entry> highest = new TreeMap<>();
    private long commit;
    private long established;

    /// Adds the whole promise of one acceptor.
    void add(long itsCommit, long itsEstablished, List<Entry> slots) {
        commit = Math.max(commit, itsCommit);
        established = Math.max(established, itsEstablished);
        for (Entry slot : slots) {
            if (slot.index() <= itsCommit) chosen.put(slot.index(), slot);
            else
                highest.merge(
                        slot.index(),
                        slot,
                        (one, other) -> other.term() > one.term() ? other : one);
        }
    }

    /// All slots up to this one are chosen.
    long commit() {
        return commit;
    }

    /// Whether an established ballot has ruled out a value after the chosen ones.
    boolean hasRuledOut() {
        return highest.tailMap(commit, false).values().stream()
                .anyMatch(slot -> slot.term() < established);
    }

    /// The values after `known`, ascending, with gaps.
    List<Entry> valuesAfter(long known) {
        List<Entry> values = new ArrayList<>(chosen.tailMap(known, false).values());
        Invariant.check(
                values.size() == Math.max(0, commit - known),
                "%s chosen slots from %s to %s",
                values.size(),
                known,
                commit);
        for (Entry slot : highest.tailMap(Math.max(known, commit), false).values())
            if (slot.term() >= established) values.add(slot);
        return values;
    }

    /// The descriptor in force at the last chosen slot, then those in open slots. `atKnown` is in
    /// force at slot `known`.
    List<ShardDescriptor> configurations(long known, ShardDescriptor atKnown) {
        List<ShardDescriptor> governing = new ArrayList<>(List.of(atKnown));
        for (Entry value : valuesAfter(known)) {
            if (value.kind() != Entry.Kind.CONFIGURATION) continue;
            if (value.index() <= commit) governing.clear();
            governing.add(ConfigurationHistory.decoded(value.body()));
        }
        return governing;
    }

    /// The entries of `ballot` after `known`, without gaps. No slot up to `known` has a timestamp
    /// after `floor`.
    List<Entry> proposals(long known, long ballot, HybridTime floor) {
        List<Entry> proposals = new ArrayList<>();
        HybridTime stamp = HybridTime.ZERO;
        for (Entry value : valuesAfter(known)) {
            for (long gap = known + proposals.size() + 1; gap < value.index(); gap++) {
                stamp = HybridTime.max(stamp, floor).next();
                proposals.add(new Entry(gap, ballot, stamp, Entry.Kind.NOOP, Bytes.EMPTY));
            }
            stamp = HybridTime.max(value.stamp(), stamp.next());
            proposals.add(new Entry(value.index(), ballot, stamp, value.kind(), value.body()));
        }
        return proposals;
    }
}
