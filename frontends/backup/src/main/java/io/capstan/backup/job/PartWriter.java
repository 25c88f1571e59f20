package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.format.BackupPlan;
import io.capstan.backup.format.BackupWriter;
import io.capstan.backup.format.Backups;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.id.NodeId;
import io.capstan.core.time.HybridTime;
import java.util.Optional;

/// Saves parts of a [BackupPlan] at one node. Two nodes may save the same part: their files differ,
/// and either receipt is right.
public record PartWriter(
        CapstanClient client, BackupLocation target, Progress progress, NodeId self) {
    /// By this node's clock.
    public HybridTime now() {
        return HybridTime.ofMillis(client.runtime().wallMillis());
    }

    /// Saves those that are asked of this node, unless the coordinator has done so.
    public void saveOwn(BackupPlan plan) {
        for (BackupPlan.Part part : plan.parts()) {
            if (!part.node().equals(self)) continue;
            if (hasEnded(plan)) return;
            var _ = save(plan, part);
        }
    }

    /// Empty if the part cannot be read completely, or not as of the plan's time.
    Optional<BackupPlan.Receipt> save(BackupPlan plan, BackupPlan.Part part) {
        return plan.receipt(target, part).or(() -> write(plan, part));
    }

    private Optional<BackupPlan.Receipt> write(BackupPlan plan, BackupPlan.Part part) {
        var snapshot = new Snapshot(client, plan.time());
        try (var writer =
                new BackupWriter(target, plan.id(), client.runtime().randomLong() >>> 2)) {
            RowCursor rows = snapshot.read(part.table(), part.range());
            long count = 0;
            for (SavedRow row = rows.next(); row != null; row = rows.next(), count++) {
                progress.throttle();
                writer.add(row, part.table().policy().partitioning());
            }
            var receipt = new BackupPlan.Receipt(self, count, writer.endLayer());
            if (!snapshot.gaps().isEmpty()
                    || snapshot.inconsistency().isPresent()
                    || hasEnded(plan)) return Optional.empty();
            writer.keepFiles();
            plan.writeReceipt(target, part, receipt);
            return Optional.of(receipt);
        } catch (CapstanException | BackupException e) {
            progress.notice(
                    "a part of " + part.table().name() + " was not saved: " + e.getMessage());
            return Optional.empty();
        }
    }

    private boolean hasEnded(BackupPlan plan) {
        return !target.exists(BackupPlan.fileName(plan.id()))
                || target.exists(Backups.manifestNames(plan.id()).getFirst());
    }
}
