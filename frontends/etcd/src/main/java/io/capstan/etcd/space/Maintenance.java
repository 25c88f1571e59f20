package io.capstan.etcd.space;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.Step;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Protobuf;
import io.capstan.serving.GatewayNode;
import java.time.Duration;

/// What the gateway does to the keyspace without a client: it upgrades it once the cluster's
/// version allows that, and compacts it. Several nodes may do so at once.
public final class Maintenance {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /// A revision that is so much later may come from a restore, of a keyspace that is not
    /// upgraded.
    private static final long LEAP = 100_000;

    private final Keyspace keyspace;
    private final GatewayNode node;
    private final SpaceLimits limits;
    private final Quota quota;
    private Retention retention;
    private boolean isUpgraded;
    private boolean isRunning;
    private long lastRevision;

    public Maintenance(Keyspace keyspace, SpaceLimits limits, Quota quota) {
        this.keyspace = keyspace;
        this.limits = limits;
        this.quota = quota;
        node = keyspace.node();
        retention = new Retention(limits);
    }

    public void start() {
        keyspace.onReplacement(() -> {
            retention = new Retention(limits);
            isUpgraded = false;
        });
        node.view().onChange(this::look);
        tick();
    }

    private void tick() {
        node.loop().schedule(INTERVAL, this::tick);
        look();
    }

    private boolean needsUpgrade() {
        return !isUpgraded && node.view().allows(Feature.BOUNDED_STEPS);
    }

    private void look() {
        if (keyspace.seenRevision() - lastRevision > LEAP) isUpgraded = false;
        if (isRunning || !keyspace.exists() || (!needsUpgrade() && limits.equals(SpaceLimits.NONE)))
            return;
        Retention ofThisTable = retention;
        run(Step.SUMMARY, Bytes.EMPTY)
                .whenDone(answer -> {
                    if (answer.isDone() && ofThisTable.equals(retention))
                        maintain(answer.revision(), answer.as(Answer.Summary.class));
                });
    }

    private void maintain(long revision, Answer.Summary summary) {
        lastRevision = revision;
        quota.measured(summary.bytes());
        isUpgraded = summary.isUpgraded();
        // A restore may be filling a table that has no state yet.
        if (revision == 1) return;
        long due = retention.due(node.loop().monotonicNanos(), revision, summary.compacted());
        if (needsUpgrade()) run(Step.UPGRADE, Bytes.EMPTY).whenDone(_ -> {});
        else if (due > 0)
            run(Step.COMPACT, Protobuf.encode(new Kv.CompactionRequest(due, false)))
                    .whenDone(_ -> {});
    }

    /// What fails is repeated at the next tick.
    private Promise<Answer> run(Step step, Bytes request) {
        isRunning = true;
        return keyspace.run(node.cluster(), step, request).always(() -> isRunning = false);
    }
}
