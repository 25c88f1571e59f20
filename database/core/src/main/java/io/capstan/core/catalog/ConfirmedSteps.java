package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.wire.WireWriter;
import java.util.List;

/// The value of a row `confirmed/<node>`: the steps of running policy changes, and those of copies,
/// that the node has completed. Each is a table's id and a number in eight bytes each.
public record ConfirmedSteps(Bytes value) {

    private static final int STEP_BYTES = 2 * Long.BYTES;

    /// What a node can confirm.
    @Internal
    public record Step(TableId table, long number) {

        public static Step of(PolicyChange change) {
            return new Step(change.table(), change.step());
        }

        /// Its number is negative, unlike that of any policy change.
        public static Step of(TableCopy copy) {
            return new Step(copy.source().id(), -copy.step());
        }

        /// Its number is far below that of any copy.
        public static Step of(TableFence fence) {
            return new Step(fence.table(), Long.MIN_VALUE + fence.step());
        }
    }

    @Internal
    public static ConfirmedSteps ofSteps(List<Step> steps) {
        WireWriter out = new WireWriter();
        for (Step step : steps) out.i64(step.table().value()).i64(step.number());
        return new ConfirmedSteps(out.take());
    }

    public boolean contains(PolicyChange change) {
        return contains(Step.of(change));
    }

    @Internal
    public boolean contains(Step step) {
        for (int at = 0; at + STEP_BYTES <= value.length(); at += STEP_BYTES)
            if (value.longAt(at) == step.table().value()
                    && value.longAt(at + Long.BYTES) == step.number()) return true;
        return false;
    }
}
