package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// What a table without isolation still serves while SQL moves its rows elsewhere, as stored in the
/// row `table_fence/<id>`. Every node confirms each step once it has it on disk.
///
/// | component | meaning |
/// | --- | --- |
/// | `name` | that of the table at the last change of the row |
/// | `owner` | drawn by the writer, so that it can recognise its own write |
/// | `step` | rises with every change of the row |
///
/// The row outlives its table, so that a late batch can tell a converted table from a dropped one.
@Internal
public record TableFence(TableId table, String name, long owner, long step, Stage stage) {
    public static final Bytes PREFIX = Bytes.utf8("table_fence/");

    /// Each stage includes the ones before it. The catalog stores its position in this list.
    public enum Stage {
        OPEN,
        /// Replicas keep their deletions.
        COPYING,
        /// SQL begins no batch for the table. Those in its log are still written.
        NO_BATCHES,
        /// Writes wait. A node confirms this once its replicas are drained.
        NO_WRITES,
        /// Reads wait too; only feeds go on.
        CLOSED,
        /// The rows are elsewhere, and every request is refused.
        REPLACED;

        public boolean includes(Stage other) {
            return compareTo(other) >= 0;
        }

        public boolean isRunning() {
            return this != OPEN && this != REPLACED;
        }
    }

    public static Bytes key(TableId table) {
        return PREFIX.concat(Bytes.ofLong(table.value()));
    }

    /// Whether the command does nothing to the system table but to write one fence.
    public static boolean isChange(Command command) {
        if (!(command instanceof Command.ConditionalWrite write)
                || write.mutations().size() != 1
                || !(write.mutations().getFirst() instanceof Mutation.Put put)
                || !put.key().startsWith(PREFIX)) return false;
        try {
            TableId table = decode(put.value()).table();
            return !put.expires()
                    && !table.equals(TableId.SYSTEM)
                    && put.key().equals(key(table))
                    && write.conditions().stream().allMatch(each -> each.key().equals(put.key()));
        } catch (MalformedDataException | IllegalArgumentException malformed) {
            return false;
        }
    }

    @SuppressWarnings("EnumOrdinal") // golden bytes fix the order
    public Bytes encode() {
        return new WireWriter()
                .i64(table.value())
                .text(name)
                .i64(owner)
                .varint(step)
                .u8(stage.ordinal())
                .bytes();
    }

    public static TableFence decode(Bytes value) {
        WireReader in = new WireReader(value);
        var fence =
                new TableFence(
                        new TableId(in.i64()), in.text(), in.i64(), in.varint(), stage(in.u8()));
        in.requireEnd();
        return fence;
    }

    private static Stage stage(int number) {
        if (number < Stage.values().length) return Stage.values()[number];
        throw new MalformedDataException("unknown stage of a table's fence: " + number);
    }
}
