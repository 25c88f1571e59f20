package io.capstan.replication.log;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.Quorum;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.ConfigurationBody;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.RecoveredState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The descriptors in the log. Each is in force from the entry that carries it, committed or not,
/// until the entry is truncated.
///
/// Invariants
/// 1. The newest descriptor in the log is the one in force.
/// 2. Indexes and epochs rise; the first descriptor belongs to an applied index, which is never
///    truncated.
///
/// Raft thesis 4.1: "a server always uses the latest configuration in its log, regardless of
/// whether the entry is committed".
public final class ConfigurationHistory {
    private record LogConfiguration(long index, ShardDescriptor descriptor) {}

    private final List<LogConfiguration> history = new ArrayList<>();
    private ShardDescriptor current;
    private long currentIndex;
    private Quorum quorum;

    public ConfigurationHistory(RecoveredState recovered) {
        current = recovered.descriptor();
        quorum = current.configuration().quorum();
        reset(recovered.appliedIndex(), current);
        for (Entry entry : recovered.configurations()) append(entry.index(), decoded(entry.body()));
    }

    public ShardDescriptor descriptor() {
        return current;
    }

    public Configuration configuration() {
        return current.configuration();
    }

    /// The quorum for votes and commitment under the configuration in force.
    public Quorum quorum() {
        return quorum;
    }

    /// The index of the entry that brought the configuration in force.
    public long index() {
        return currentIndex;
    }

    public void append(long index, ShardDescriptor descriptor) {
        Invariant.check(
                index > history.getLast().index(),
                "configuration at %s after %s",
                index,
                currentIndex);
        history.add(new LogConfiguration(index, descriptor));
        useNewest();
    }

    /// The entries from `from` on were truncated. Returns whether another configuration is in force
    /// now.
    public boolean truncateFrom(long from) {
        boolean changed = false;
        while (history.getLast().index() >= from) {
            Invariant.check(
                    history.size() > 1, "truncation of an applied configuration at %s", from);
            history.removeLast();
            changed = true;
        }
        useNewest();
        return changed;
    }

    /// Whether the replica is a voter of the newest committed configuration. A replica that the
    /// configuration in force removes may still start an election: until its removal is committed,
    /// it may be the only one whose log can win (thesis 4.2.2).
    public boolean isCommittedVoter(ReplicaId replica, long commit) {
        for (int i = history.size() - 1; i >= 0; i--) {
            LogConfiguration one = history.get(i);
            if (one.index() <= commit) return one.descriptor().configuration().isVoter(replica);
        }
        return false;
    }

    /// The descriptor in force at `index`, which is not before the applied one.
    public ShardDescriptor inForceAt(long index) {
        ShardDescriptor brought = newestIn(0, index);
        return brought != null ? brought : history.getFirst().descriptor();
    }

    /// The descriptor that the entry at `index` brought.
    public ShardDescriptor at(long index) {
        for (LogConfiguration one : history) if (one.index() == index) return one.descriptor();
        throw new IllegalStateException("no configuration at " + index);
    }

    /// The newest descriptor that an entry after `from` and up to `upTo` brought, or null.
    public @Nullable ShardDescriptor newestIn(long from, long upTo) {
        for (int i = history.size() - 1; i > 0; i--) {
            LogConfiguration one = history.get(i);
            if (one.index() > from && one.index() <= upTo) return one.descriptor();
        }
        return null;
    }

    /// Everything up to `applied` will never be truncated; older descriptors are forgotten.
    public void applied(long applied) {
        if (history.size() == 1 || history.get(1).index() > applied) return;
        while (history.size() > 1 && history.get(1).index() <= applied) history.removeFirst();
        useNewest();
    }

    public void reset(long index, ShardDescriptor descriptor) {
        history.clear();
        history.add(new LogConfiguration(index, descriptor));
        useNewest();
    }

    /// The newest is in force (thesis 4.1), applied or not.
    private void useNewest() {
        LogConfiguration newest = history.getLast();
        currentIndex = newest.index();
        current = newest.descriptor();
        quorum = current.configuration().quorum();
    }

    public static Bytes encoded(ShardDescriptor descriptor) {
        return new ConfigurationBody(descriptor, Optional.empty()).encode();
    }

    public static ShardDescriptor decoded(Bytes body) {
        return ConfigurationBody.decode(body).descriptor();
    }
}
