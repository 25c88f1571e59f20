package io.capstan.core.policy;

import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.time.HybridTime;
import java.util.Collections;
import java.util.List;

/// The latest change of a table's policy, running or done. Nodes learn of it at different times, so
/// it passes through [stages][Stage], and any two neighbouring stages work together (decision 25).
///
/// - `number`: counts the table's changes from 1.
/// - `historySince`: before this time, versions and deletions may have been removed under a shorter
///   `version_age`.
public record PolicyChange(
        TableId table,
        long number,
        Stage stage,
        TablePolicy from,
        TablePolicy to,
        HybridTime historySince) {
    /// The stages in their order; the catalog stores their numbers.
    public enum Stage {
        /// Every node begins to use settings that satisfy both policies.
        PREPARE(0, "informing the nodes"),
        /// Shards get their new members. Leaderless shards still count those that will leave.
        RESIZE(1, "changing the replicas"),
        /// Every leaderless replica copies the rows that it lacks from all others.
        COMPARE(2, "comparing the replicas' rows"),
        /// Leaderless shards drop the members that leave.
        TRIM(3, "removing replicas"),
        /// The table's row has the new policy, and every node begins to use it.
        PUBLISH(4, "switching to the new policy"),
        DONE(5, "done");

        private final int number;
        private final String description;

        Stage(int number, String description) {
            this.number = number;
            this.description = description;
        }

        public int number() {
            return number;
        }

        public String description() {
            return description;
        }
    }

    public boolean isRunning() {
        return stage != Stage.DONE;
    }

    private boolean isPublished() {
        return stage.compareTo(Stage.PUBLISH) >= 0;
    }

    /// Whether the stage ends only once every node has confirmed it.
    public boolean needsConfirmation() {
        return stage == Stage.PREPARE || stage == Stage.COMPARE || stage == Stage.PUBLISH;
    }

    /// Rises with every stage of every change of the table.
    public long step() {
        return number * Stage.values().length + stage.number();
    }

    /// The next stage that has something to do. `now` is not before any node's confirmation.
    public PolicyChange next(HybridTime now) {
        Stage next =
                switch (stage) {
                    case PREPARE -> isResizing() ? Stage.RESIZE : compareOrPublish();
                    case RESIZE -> compareOrPublish();
                    case COMPARE -> to.replicas() < from.replicas() ? Stage.TRIM : Stage.PUBLISH;
                    case TRIM -> Stage.PUBLISH;
                    case PUBLISH, DONE -> Stage.DONE;
                };
        HybridTime since = historySince;
        if (stage == Stage.PREPARE && to.versionAge().compareTo(from.versionAge()) > 0) {
            long millis = Math.max(0, now.millis() + 1 - from.versionAge().toMillis());
            since = HybridTime.max(since, HybridTime.ofMillis(millis));
        }
        return new PolicyChange(table, number, next, from, to, since);
    }

    private Stage compareOrPublish() {
        return isChangingQuorums() ? Stage.COMPARE : Stage.PUBLISH;
    }

    public boolean isResizing() {
        return !isPublished() && from.replicas() != to.replicas();
    }

    /// Whether N, R or W of a leaderless table is between its old and its new value.
    public boolean isChangingQuorums() {
        return !isPublished()
                && !from.has(Trait.ONE_ORDER)
                && (isResizing()
                        || read(from) != read(to)
                        || write(from) != write(to)
                        || changesLocalQuorums());
    }

    private boolean changesLocalQuorums() {
        QuorumPolicy before = from.quorum().orElseThrow();
        QuorumPolicy after = to.quorum().orElseThrow();
        return before.readQuorum().isLocal() != after.readQuorum().isLocal()
                || before.writeQuorum().isLocal() != after.writeQuorum().isLocal();
    }

    /// Whether all reads and writes of a leaderless table use majorities under both policies.
    public boolean keepsMajorities() {
        return usesMajorities(from) && usesMajorities(to);
    }

    /// The policy that the table's row has.
    public TablePolicy publishedPolicy() {
        return isPublished() ? to : from;
    }

    /// The policy that replicas use: until the new one is published, the stricter of each setting.
    /// Its quorums are numbers then; replicas add a `local_majority` of either policy themselves.
    public TablePolicy replicaPolicy() {
        if (isPublished()) return to;
        return from.toBuilder()
                .replicas(Math.max(from.replicas(), to.replicas()))
                .versionAge(Collections.min(List.of(from.versionAge(), to.versionAge())))
                .quorum(
                        isChangingQuorums()
                                ? from.quorum().map(this::withLargerQuorums)
                                : from.quorum())
                .commitWait(from.commitWait() || to.commitWait())
                .build();
    }

    /// The policy by which old versions are removed: no node may still rely on a longer age.
    public TablePolicy retentionPolicy() {
        return isPublished() || to.versionAge().compareTo(from.versionAge()) > 0 ? to : from;
    }

    private QuorumPolicy withLargerQuorums(QuorumPolicy old) {
        return new QuorumPolicy(
                ReplicaCount.exactly(Math.max(read(from), read(to))),
                ReplicaCount.exactly(Math.max(write(from), write(to))),
                old.conflict(),
                old.ttl(),
                old.conditional(),
                old.sloppy());
    }

    private static boolean usesMajorities(TablePolicy policy) {
        int majority = ReplicaCount.MAJORITY.resolve(policy.replicas());
        return read(policy) == majority && write(policy) == majority;
    }

    private static int read(TablePolicy policy) {
        return policy.quorum().orElseThrow().readQuorum().resolve(policy.replicas());
    }

    private static int write(TablePolicy policy) {
        return policy.quorum().orElseThrow().writeQuorum().resolve(policy.replicas());
    }
}
