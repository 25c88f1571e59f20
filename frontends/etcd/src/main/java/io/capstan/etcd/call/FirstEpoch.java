package io.capstan.etcd.call;

import io.capstan.client.Promise;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.FreeingPuts;
import io.capstan.core.request.Mutation;
import io.capstan.core.time.HybridTime;
import io.capstan.etcd.keyspace.RowKeys;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.serving.GatewayNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives an empty keyspace in a recovered cluster its [HistoryEpoch]. The recovery may have lost
/// all its rows, and clients may still hold its revisions as fencing tokens.
final class FirstEpoch {
    private final GatewayNode node;
    private @Nullable TableId checked;

    FirstEpoch(GatewayNode node) {
        this.node = node;
    }

    boolean isUnchecked(TableId table) {
        return !table.equals(checked)
                && !node.view().lastRecovery().isEmpty()
                && node.view().allows(Feature.HISTORY_EPOCHS);
    }

    /// A full disk takes the write, so that deletions can follow it.
    Promise<TableId> ensure(TableId table) {
        Mutation.Put epoch =
                HistoryEpoch.begin(
                        RowKeys.STATE, new HybridTime(node.view().lastRecovery().longAt(0)));
        return node.cluster()
                .write(
                        table,
                        List.of(
                                new Condition.Absent(RowKeys.STATE),
                                new Condition.Absent(epoch.key())),
                        List.of(FreeingPuts.declare(epoch)))
                .map(_ -> checked = table);
    }
}
