package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.format.BackupPlan;
import io.capstan.backup.format.BackupWriter;
import io.capstan.backup.format.DataFile;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Saves parts of a [BackupPlan] at one node, each from its last receipt on. Two nodes may save the
/// same part: their files differ, and either receipt is right.
///
/// Only a table that is read as of the plan's time has receipts for less than a part. What the rows
/// of another one may lack shows at the part's end.
public record PartWriter(
        CapstanClient client, BackupLocation target, Progress progress, NodeId self) {
    /// Each data file gets a receipt. A file ends early after this share of the time that the
    /// writer has worked on the backup, so that its death costs little also if it is slow.
    private static final int UNSAVED_TIME_DIVISOR = 32;

    private static final long MIN_FILE_NANOS = 1_000_000_000;

    /// By this node's clock.
    public HybridTime now() {
        return HybridTime.ofMillis(client.runtime().wallMillis());
    }

    /// Saves those that are asked of this node, unless the coordinator has done so.
    public void saveOwn(BackupPlan plan) {
        long startNanos = client.runtime().monotonicNanos();
        for (BackupPlan.Part part : plan.parts()) {
            if (!part.node().equals(self)) continue;
            if (plan.hasEnded(target)) return;
            var _ =
                    save(
                            plan,
                            part,
                            BackupPlan.OWN,
                            List.of(BackupPlan.OWN, BackupPlan.TAKEN),
                            startNanos,
                            progress::notice);
        }
    }

    /// The complete receipt; empty if the part cannot be read completely, or not as of the plan's
    /// time. `startNanos` is when the caller began its first part.
    Optional<BackupPlan.Receipt> save(
            BackupPlan plan,
            BackupPlan.Part part,
            String ownSeries,
            List<String> allSeries,
            long startNanos,
            Consumer<String> onFailure) {
        BackupPlan.Receipt saved = savedOf(plan, part, allSeries);
        progress.advance(saved.rows());
        if (saved.isComplete()) return Optional.of(saved);
        try (var writer =
                new BackupWriter(target, plan.id(), client.runtime().randomLong() >>> 2)) {
            var rest = new Rest(plan, plan.receipts(target, part, ownSeries), writer, saved);
            return rest.save(part, startNanos);
        } catch (CapstanException | BackupException e) {
            onFailure.accept(
                    "a part of " + part.table().name() + " was not saved: " + e.getMessage());
            return Optional.empty();
        }
    }

    /// A receipt without rows if nothing is saved.
    BackupPlan.Receipt savedOf(BackupPlan plan, BackupPlan.Part part, List<String> allSeries) {
        return plan.receipt(target, part, allSeries)
                .orElse(
                        new BackupPlan.Receipt(
                                self, 0, List.of(), Optional.of(part.range().from())));
    }

    /// Saves what a part lacks.
    private final class Rest {
        private final BackupPlan plan;
        private final BackupPlan.Receipts receipts;
        private final BackupWriter writer;
        private final Bytes from;
        private final List<DataFile> files;
        private long count;

        Rest(
                BackupPlan plan,
                BackupPlan.Receipts receipts,
                BackupWriter writer,
                BackupPlan.Receipt saved) {
            this.plan = plan;
            this.receipts = receipts;
            this.writer = writer;
            from = saved.next().orElseThrow();
            files = new ArrayList<>(saved.files());
            count = saved.rows();
        }

        Optional<BackupPlan.Receipt> save(BackupPlan.Part part, long startNanos) {
            var snapshot = new Snapshot(client, plan.time());
            boolean hasPartialReceipts = snapshot.isPointInTime(part.table());
            Partitioning partitioning = part.table().policy().partitioning();
            RowCursor rows = snapshot.read(part.table(), new KeyRange(from, part.range().until()));
            long dueNanos = nextReceiptNanos(startNanos);
            for (SavedRow row = rows.next(); row != null; row = rows.next(), count++) {
                if (hasPartialReceipts
                        && (writer.hasFiles()
                                || client.runtime().monotonicNanos() - dueNanos > 0)) {
                    if (record(Optional.of(row.routingKey())).isEmpty()) return Optional.empty();
                    dueNanos = nextReceiptNanos(startNanos);
                }
                progress.throttle();
                progress.advance();
                writer.add(row, partitioning);
            }
            return snapshot.gaps().isEmpty() && snapshot.inconsistency().isEmpty()
                    ? record(Optional.empty())
                    : Optional.empty();
        }

        private long nextReceiptNanos(long startNanos) {
            long nowNanos = client.runtime().monotonicNanos();
            return nowNanos
                    + Math.max(MIN_FILE_NANOS, (nowNanos - startNanos) / UNSAVED_TIME_DIVISOR);
        }

        /// A write of the receipt that fails may still have created it, so the files stay.
        private Optional<BackupPlan.Receipt> record(Optional<Bytes> next) {
            files.addAll(writer.endLayer());
            if (plan.hasEnded(target)) return Optional.empty();
            writer.keepFiles();
            var receipt = new BackupPlan.Receipt(self, count, List.copyOf(files), next);
            receipts.add(receipt);
            return Optional.of(receipt);
        }
    }
}
