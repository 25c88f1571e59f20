package io.capstan.backup.cluster;

import io.capstan.client.Requests;
import io.capstan.client.net.BlockWriter;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.kernel.program.Partitions;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The partitions of a gateway's table that a restore has met. Each begins a new [HistoryEpoch]
/// once its counters are restored.
public final class RestoredPartitions {
    private final CapstanClient client;
    private final Table table;
    private final boolean keepsEpochs;
    private final SortedSet<Bytes> prefixes = new TreeSet<>();

    public RestoredPartitions(CapstanClient client, Table table) {
        this.client = client;
        this.table = table;
        keepsEpochs =
                HistoryEpoch.isKeptIn(table.name(), table.policy())
                        && Snapshot.clusterVersion(client) >= Feature.HISTORY_EPOCHS.since();
    }

    public void add(Bytes key) {
        if (keepsEpochs) prefixes.add(Partitions.prefixOf(key).compact());
    }

    public void beginEpochs() {
        if (prefixes.isEmpty()) return;
        HybridTime now = Snapshot.newestTime(client, List.of(table.entry())).next();
        var writer =
                new BlockWriter(
                        client,
                        table,
                        rows -> table.command(Requests.operation(List.of(), rows)),
                        () -> {});
        prefixes.forEach(prefix -> writer.add(HistoryEpoch.begin(prefix, now)));
        writer.flush();
    }
}
