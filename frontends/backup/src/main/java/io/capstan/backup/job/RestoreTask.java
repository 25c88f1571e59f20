package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.BlockExpiry;
import io.capstan.backup.cluster.TableWriter;
import io.capstan.backup.format.SavedPlacement;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A part of a [SharedRestore] that any node can do, and do again: it makes the first rows of a
/// slice equal to the saved ones. The checksums of the files show that the node reads the same
/// backup as the command.
public final class RestoreTask {
    private static final Bytes MAGIC = Bytes.utf8("restore 1\n");

    /// It compares no further row after this time, which leaves most of a request's deadline for
    /// the last writes.
    private static final long MAX_WORK_NANOS = 3_000_000_000L;

    /// The table that gets the rows.
    record Destination(String name, TableId id, boolean isSql) {}

    /// What [RestoreChanges] needs to know of a row. The storage id is 0 outside SQL.
    record RowKind(int storageId, boolean existed, boolean isSaved, boolean isEqual) {}

    /// @param last the routing key up to which the slice is done; empty if all of it is
    record Result(Map<RowKind, Long> rows, Bytes last) {
        Bytes encode() {
            WireWriter out = new WireWriter().bytes(last);
            rows.forEach((kind, count) ->
                    out.i32(kind.storageId)
                            .bool(kind.existed)
                            .bool(kind.isSaved)
                            .bool(kind.isEqual)
                            .varint(count));
            return out.take();
        }

        static Result decode(Bytes bytes) {
            var in = new WireReader(bytes);
            Bytes last = in.bytes();
            Map<RowKind, Long> rows = new LinkedHashMap<>();
            while (in.remaining() > 0)
                rows.put(new RowKind(in.i32(), in.bool(), in.bool(), in.bool()), in.varint());
            return new Result(rows, last);
        }
    }

    private static final class TimeIsUp extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final String target;
    private final Bytes secret;
    private final Destination destination;
    private final SavedSlice slice;

    /// Without one, the node only shows that it can read the slice's first file.
    private final Optional<BlockExpiry> expiry;

    private final Map<RowKind, Long> compared = new LinkedHashMap<>();
    private Bytes lastCompared = Bytes.EMPTY;
    private long startNanos;

    RestoreTask(
            String target,
            Bytes secret,
            Destination destination,
            SavedSlice slice,
            Optional<BlockExpiry> expiry) {
        this.target = target;
        this.secret = secret;
        this.destination = destination;
        this.slice = slice;
        this.expiry = expiry;
    }

    public String target() {
        return target;
    }

    public Bytes secret() {
        return secret;
    }

    /// Returns the encoded result once all its writes are acknowledged. Call it once.
    public Bytes run(CapstanClient client, BackupLocation files) {
        if (expiry.isEmpty()) {
            var _ = slice.read(files).next();
            return Bytes.EMPTY;
        }
        Table table = client.table(destination.name());
        if (!table.id().equals(destination.id()))
            throw new BackupException("%s is another table by now", table.name());
        var existing = new TreeMap<>(Map.of(table.name(), table.entry()));
        var writer = new TableWriter(client, table, expiry.get());
        try {
            new RestoreScope(client, files, new Progress(0, _ -> {}), existing)
                    .compare(
                            table.name(),
                            destination.isSql(),
                            slice,
                            (current, wanted) -> {
                                requireTime(client.runtime().monotonicNanos());
                                restore(current, wanted, table, writer);
                            });
            lastCompared = Bytes.EMPTY;
        } catch (TimeIsUp _) {
            // The next task continues.
        }
        writer.flush();
        return new Result(compared, lastCompared).encode();
    }

    /// The time counts from the first row. A slow target would else leave each task one row.
    private void requireTime(long nowNanos) {
        if (lastCompared.isEmpty()) startNanos = nowNanos;
        else if (nowNanos - startNanos > MAX_WORK_NANOS) throw new TimeIsUp();
    }

    private void restore(SavedRow current, SavedRow wanted, Table table, TableWriter writer) {
        var kind =
                new RowKind(
                        destination.isSql()
                                ? DatabaseRestore.storageIdOf(wanted, table.policy())
                                : 0,
                        !current.isDeleted(),
                        !wanted.isDeleted(),
                        current.equals(wanted));
        if (!kind.isEqual()) writer.replace(current, wanted);
        compared.merge(kind, 1L, Long::sum);
        lastCompared = wanted.routingKey();
    }

    Bytes encode() {
        WireWriter out = new WireWriter().raw(MAGIC).text(target).bytes(secret);
        out.text(destination.name()).varint(destination.id().value()).bool(destination.isSql());
        slice.table().withPlacement(SavedPlacement.NONE).write(out);
        out.bytes(slice.after()).bytes(slice.last());
        expiry.ifPresent(its -> out.i64(its.time().value()));
        return out.take();
    }

    /// Empty if the question is another one.
    public static Optional<RestoreTask> decode(Bytes question) {
        if (!question.startsWith(MAGIC)) return Optional.empty();
        var in = new WireReader(question);
        var _ = in.raw(MAGIC.length());
        return Optional.of(
                new RestoreTask(
                        in.text(),
                        in.bytes(),
                        new Destination(in.text(), new TableId(in.varint()), in.bool()),
                        new SavedSlice(SavedTable.decode(in), in.bytes(), in.bytes()),
                        in.remaining() == 0
                                ? Optional.empty()
                                : Optional.of(new BlockExpiry(new HybridTime(in.i64())))));
    }
}
