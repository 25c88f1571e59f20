package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;

/// The latest online copy of a table, as stored in the row `table_copy/<id>`. The copy is a table
/// with another id and policy, which at last takes over the name (decision 35).
///
/// | component | meaning |
/// | --- | --- |
/// | `source`, `target` | the table that is copied, and the one that replaces it |
/// | `step` | rises with every change of the row, also from one copy of the table to the next |
/// | `completeAt` | once switched: the copy wrote nothing later, and users wrote nothing earlier |
///
/// The row stays after the switch, so that clients find the table's successor.
@Internal
public record TableCopy(
        TableEntry source,
        TableEntry target,
        long job,
        long step,
        Stage stage,
        HybridTime completeAt) {

    public static final Bytes PREFIX = Bytes.utf8("table_copy/");

    /// The kind of the job that makes a copy.
    public static final String JOB_KIND = "copy";

    /// The catalog stores the position of a stage in this list.
    public enum Stage {
        /// The source serves, and the target follows it.
        COPYING,
        /// Neither table serves. The copy returns to `COPYING` if that takes too long.
        FENCED,
        SWITCHED,
        CANCELLED
    }

    public static Bytes key(TableId source) {
        return PREFIX.concat(Bytes.ofLong(source.value()));
    }

    public Bytes key() {
        return key(source.id());
    }

    public boolean isRunning() {
        return stage == Stage.COPYING || stage == Stage.FENCED;
    }

    /// Whether the nodes stop removing the source's deletions, and confirm that before it is read.
    public boolean keepsDeletions() {
        return isRunning() && !source.policy().has(Trait.ONE_ORDER);
    }

    public TableCopy at(Stage next) {
        return new TableCopy(source, target, job, step + 1, next, completeAt);
    }

    public TableCopy switchedAt(HybridTime time) {
        return new TableCopy(source, target, job, step + 1, Stage.SWITCHED, time);
    }

    /// Why the source cannot change otherwise while the copy runs.
    public String busyReason() {
        return "table '"
                + source.name()
                + "' is being copied; wait until that is done, or run: capstan job cancel "
                + job;
    }

    /// The answer to every request for the source after the switch.
    public Refusal replacedRefusal() {
        return new Refusal(
                        ErrorCode.UNKNOWN_TABLE,
                        "table '"
                                + source.name()
                                + "' was replaced by a copy with another policy; open it again by its name")
                .because(Refusal.Reason.TABLE_REPLACED, source.name());
    }

    public Mutation put() {
        return new Mutation.Put(key(), encode());
    }

    @SuppressWarnings("EnumOrdinal") // golden bytes fix the order
    public Bytes encode() {
        WireWriter out = new WireWriter();
        for (TableEntry table : List.of(source, target))
            out.bytes(TableEntryCodec.INSTANCE.encode(table)).bool(table.policy().commitWait());
        return out.varint(job).varint(step).u8(stage.ordinal()).i64(completeAt.value()).bytes();
    }

    public static TableCopy decode(Bytes value) {
        WireReader in = new WireReader(value);
        TableCopy copy =
                new TableCopy(
                        table(in),
                        table(in),
                        in.varint(),
                        in.varint(),
                        stage(in.u8()),
                        new HybridTime(in.i64()));
        in.requireEnd();
        return copy;
    }

    private static TableEntry table(WireReader in) {
        return TableEntryCodec.INSTANCE.decode(in.bytes()).withCommitWait(in.bool());
    }

    private static Stage stage(int number) {
        if (number < Stage.values().length) return Stage.values()[number];
        throw new MalformedDataException("unknown stage of a table's copy: " + number);
    }
}
