package io.capstan.backup.format;

import io.capstan.backup.store.BackupLocation;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// How the work of one full backup is divided, and the files that say how far each part has come.
///
/// It is the first file of the backup's folder. That of a scheduled backup is the last to be
/// deleted, so it also marks the folder as the schedule's own. That of a manual one has another
/// name, and goes when the backup is complete.
///
/// @param origin what was asked for, which whoever resumes the backup must know or want too; empty
///   if it cannot be resumed
public record BackupPlan(
        String id,
        HybridTime time,
        NodeId coordinator,
        List<Part> parts,
        boolean isManual,
        Bytes origin) {
    /// The series of receipts of a part's own node.
    public static final String OWN = "";

    /// That of the first coordinator for the parts of others. A later one appends its token.
    public static final String TAKEN = "-taken";

    /// A range of routing keys, and the node that is asked to save it.
    public record Part(int number, TableEntry table, KeyRange range, NodeId node) {}

    /// Says that a part is saved, or its rows before the routing key `next`.
    public record Receipt(NodeId node, long rows, List<DataFile> files, Optional<Bytes> next) {
        public boolean isComplete() {
            return next.isEmpty();
        }
    }

    /// For a scheduled backup that cannot be resumed.
    public BackupPlan(String id, HybridTime time, NodeId coordinator, List<Part> parts) {
        this(id, time, coordinator, parts, false, Bytes.EMPTY);
    }

    /// That of a scheduled backup.
    public static String fileName(String id) {
        return fileName(id, false);
    }

    public static String fileName(String id, boolean isManual) {
        return id + (isManual ? "/manual-plan" : "/plan");
    }

    public String fileName() {
        return fileName(id, isManual);
    }

    public List<TableEntry> tables() {
        return parts.stream().map(Part::table).distinct().toList();
    }

    /// Release 0.5 writes no origin, and ignores it.
    public void write(BackupLocation target) {
        CheckedFile.write(
                target,
                fileName(),
                out -> {
                    ManifestFile.writeList(
                            out.i64(time.value()).i64(coordinator.value()),
                            parts,
                            part -> writePart(out, part));
                    if (!origin.isEmpty()) out.bytes(origin);
                });
    }

    private static void writePart(WireWriter out, Part part) {
        out.varint(part.number)
                .bytes(TableEntryCodec.INSTANCE.encode(part.table))
                .bool(part.table.policy().commitWait());
        out.bytes(part.range.from()).bytes(part.range.until()).i64(part.node.value());
    }

    /// That of a scheduled backup.
    public static Optional<BackupPlan> read(BackupLocation target, String id) {
        return read(target, id, false);
    }

    public static Optional<BackupPlan> read(BackupLocation target, String id, boolean isManual) {
        return CheckedFile.read(
                target,
                fileName(id, isManual),
                in ->
                        new BackupPlan(
                                id,
                                new HybridTime(in.i64()),
                                new NodeId(in.i64()),
                                ManifestFile.readList(in, () -> readPart(in)),
                                isManual,
                                in.remaining() == 0 ? Bytes.EMPTY : in.bytes()));
    }

    private static Part readPart(WireReader in) {
        return new Part(
                in.varintAsInt(),
                TableEntryCodec.INSTANCE.decode(in.bytes()).withCommitWait(in.bool()),
                new KeyRange(in.bytes(), in.bytes()),
                new NodeId(in.i64()));
    }

    /// Whether the backup is complete or deleted.
    public boolean hasEnded(BackupLocation target) {
        return !target.exists(fileName()) || target.exists(Backups.manifestNames(id).getFirst());
    }

    /// Several writers may save a part at the same time, and must not overwrite each other's
    /// receipts. So each has a `series`, which ends the names of its files.
    public Receipts receipts(BackupLocation target, Part part, String series) {
        return new Receipts(target, id + "/part-" + part.number + series);
    }

    /// The receipt with the most rows, if the part has any in these series.
    public Optional<Receipt> receipt(BackupLocation target, Part part, List<String> allSeries) {
        List<Receipt> partial = new ArrayList<>();
        for (String series : allSeries) {
            Optional<Receipt> last = receipts(target, part, series).last();
            if (last.filter(Receipt::isComplete).isPresent()) return last;
            last.ifPresent(partial::add);
        }
        return partial.stream().max(Comparator.comparingLong(Receipt::rows));
    }

    /// The receipts of one writer for one part: `NAME.0`, `NAME.1` and so on, and last `NAME`. Each
    /// names all data files so far.
    public static final class Receipts {
        private final BackupLocation target;
        private final String name;
        private int partial;

        private Receipts(BackupLocation target, String name) {
            this.target = target;
            this.name = name;
        }

        private int countPartial() {
            while (target.exists(name + "." + partial)) partial++;
            return partial;
        }

        public void add(Receipt receipt) {
            if (receipt.isComplete() && target.exists(name)) return;
            CheckedFile.write(
                    target,
                    receipt.isComplete() ? name : name + "." + countPartial(),
                    out -> {
                        ManifestFile.writeList(
                                out.i64(receipt.node.value()).varint(receipt.rows),
                                receipt.files,
                                file -> ManifestFile.writeFile(out, file));
                        receipt.next.ifPresent(out::bytes);
                    });
            partial++;
        }

        private Optional<Receipt> last() {
            return read(name)
                    .or(() ->
                            countPartial() == 0
                                    ? Optional.empty()
                                    : read(name + "." + (partial - 1)));
        }

        private Optional<Receipt> read(String file) {
            return CheckedFile.read(
                    target,
                    file,
                    in ->
                            new Receipt(
                                    new NodeId(in.i64()),
                                    in.varint(),
                                    ManifestFile.readList(in, () -> ManifestFile.readFile(in)),
                                    file.equals(name)
                                            ? Optional.empty()
                                            : Optional.of(in.bytes())));
        }
    }
}
