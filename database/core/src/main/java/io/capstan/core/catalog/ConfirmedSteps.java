package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.wire.WireWriter;
import java.util.List;

/// The value of a row `confirmed/<node>`: the steps of running policy changes that the node has
/// completed, each as the table's id and the [step][PolicyChange#step] in eight bytes each.
public record ConfirmedSteps(Bytes value) {
    private static final int STEP_BYTES = 2 * Long.BYTES;

    public static ConfirmedSteps of(List<PolicyChange> changes) {
        WireWriter out = new WireWriter();
        for (PolicyChange change : changes) out.i64(change.table().value()).i64(change.step());
        return new ConfirmedSteps(out.take());
    }

    public boolean contains(PolicyChange change) {
        for (int at = 0; at + STEP_BYTES <= value.length(); at += STEP_BYTES)
            if (value.longAt(at) == change.table().value()
                    && value.longAt(at + Long.BYTES) == change.step()) return true;
        return false;
    }
}
