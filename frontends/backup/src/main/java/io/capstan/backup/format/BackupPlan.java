package io.capstan.backup.format;

import io.capstan.backup.store.BackupLocation;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// How the nodes share the work of one scheduled backup. It is the first file of the backup's
/// folder and the last to be deleted, so it also marks the folder as the schedule's own.
public record BackupPlan(String id, HybridTime time, NodeId coordinator, List<Part> parts) {
    /// A range of routing keys, and the node that is asked to save it.
    public record Part(int number, TableEntry table, KeyRange range, NodeId node) {}

    /// Says that a part is saved.
    public record Receipt(NodeId node, long rows, List<DataFile> files) {}

    public static String fileName(String id) {
        return id + "/plan";
    }

    public void write(BackupLocation target) {
        CheckedFile.write(
                target,
                fileName(id),
                out ->
                        ManifestFile.writeList(
                                out.i64(time.value()).i64(coordinator.value()),
                                parts,
                                part -> writePart(out, part)));
    }

    private static void writePart(WireWriter out, Part part) {
        out.varint(part.number)
                .bytes(TableEntryCodec.INSTANCE.encode(part.table))
                .bool(part.table.policy().commitWait());
        out.bytes(part.range.from()).bytes(part.range.until()).i64(part.node.value());
    }

    public static Optional<BackupPlan> read(BackupLocation target, String id) {
        return CheckedFile.read(
                target,
                fileName(id),
                in ->
                        new BackupPlan(
                                id,
                                new HybridTime(in.i64()),
                                new NodeId(in.i64()),
                                ManifestFile.readList(in, () -> readPart(in))));
    }

    private static Part readPart(WireReader in) {
        return new Part(
                in.varintAsInt(),
                TableEntryCodec.INSTANCE.decode(in.bytes()).withCommitWait(in.bool()),
                new KeyRange(in.bytes(), in.bytes()),
                new NodeId(in.i64()));
    }

    public void writeReceipt(BackupLocation target, Part part, Receipt receipt) {
        CheckedFile.write(
                target,
                receiptName(part, receipt.node),
                out ->
                        ManifestFile.writeList(
                                out.i64(receipt.node.value()).varint(receipt.rows),
                                receipt.files,
                                file -> ManifestFile.writeFile(out, file)));
    }

    public Optional<Receipt> receipt(BackupLocation target, Part part) {
        return Stream.of(part.node, coordinator)
                .distinct()
                .flatMap(writer -> readReceipt(target, receiptName(part, writer)).stream())
                .findFirst();
    }

    private static Optional<Receipt> readReceipt(BackupLocation target, String name) {
        return CheckedFile.read(
                target,
                name,
                in ->
                        new Receipt(
                                new NodeId(in.i64()),
                                in.varint(),
                                ManifestFile.readList(in, () -> ManifestFile.readFile(in))));
    }

    /// The coordinator may save another node's part at the same time, and must not overwrite its
    /// receipt.
    private String receiptName(Part part, NodeId writer) {
        return id + "/part-" + part.number + (writer.equals(part.node) ? "" : "-taken");
    }
}
