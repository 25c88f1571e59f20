package io.capstan.core.catalog;

import io.capstan.core.compat.StoredPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.TablePolicyCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Encodes the value of a row `table_policy/<id>`. Older clients read it too, and allow no further
/// bytes. So the marks of its two [stored policies][StoredPolicy] are high bits of the change's
/// number, which they only compare.
public enum PolicyChangeCodec implements Codec<PolicyChange> {
    INSTANCE;

    private static final int FROM_SHIFT = 48;
    private static final int TO_SHIFT = FROM_SHIFT + StoredPolicy.MARK_BITS;

    /// No change alters the conflict rule, so the mark of `to` stands for both.
    private static final long QUORUM_MARKS = StoredPolicy.CRDT - 1;

    @Override
    public void write(PolicyChange value, WireWriter out) {
        StoredPolicy from = StoredPolicy.of(value.from());
        StoredPolicy to = StoredPolicy.of(value.to());
        long marks =
                ((from.marks() & QUORUM_MARKS) << FROM_SHIFT) | ((long) to.marks() << TO_SHIFT);
        out.i64(value.table().value()).varint(value.number() | marks).u8(value.stage().number());
        TablePolicyCodec.INSTANCE.write(from.base(), out);
        TablePolicyCodec.INSTANCE.write(to.base(), out);
        out.i64(value.historySince().value());
    }

    @Override
    public PolicyChange read(WireReader in) {
        TableId table = new TableId(in.i64());
        long numberAndMarks = in.varint();
        long toMarks = numberAndMarks >> TO_SHIFT;
        long fromMarks =
                ((numberAndMarks >> FROM_SHIFT) & QUORUM_MARKS) | (toMarks & StoredPolicy.CRDT);
        return new PolicyChange(
                table,
                numberAndMarks % (1L << FROM_SHIFT),
                stage(in.u8()),
                policy(in, fromMarks),
                policy(in, toMarks),
                new HybridTime(in.i64()));
    }

    private static TablePolicy policy(WireReader in, long marks) {
        return new StoredPolicy(TablePolicyCodec.INSTANCE.read(in), (int) marks).policy();
    }

    private static PolicyChange.Stage stage(int number) {
        for (PolicyChange.Stage stage : PolicyChange.Stage.values())
            if (stage.number() == number) return stage;

        throw new MalformedDataException("unknown stage of a policy change: " + number);
    }
}
