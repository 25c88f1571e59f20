package io.capstan.backup.cluster;

import io.capstan.backup.row.SavedRow;
import io.capstan.client.ReadOptions;
import io.capstan.client.Requests;
import io.capstan.client.gateway.GatewayDescription.Counter;
import io.capstan.client.gateway.GatewayDescription.Counters;
import io.capstan.client.gateway.LoadingMark;
import io.capstan.client.net.BlockWriter;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.kernel.program.Partitions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The partitions of a gateway's table that a restore has met. Each begins a new [HistoryEpoch]
/// once its counters are restored.
///
/// A counter goes on where the restore has closed it, if that continues the saved one. Otherwise
/// clients may have seen higher numbers, in another cluster or incarnation, so it leaps by the
/// clock.
public final class RestoredPartitions {
    private final CapstanClient client;
    private final Table table;
    private final boolean keepsEpochs;
    private final SortedSet<Bytes> prefixes = new TreeSet<>();
    private final Optional<Counters> counters;
    private final Map<Bytes, Counter> saved = new TreeMap<>();

    public RestoredPartitions(CapstanClient client, Table table) {
        this.client = client;
        this.table = table;
        keepsEpochs =
                HistoryEpoch.isKeptIn(table.name(), table.policy())
                        && Snapshot.clusterVersion(client) >= Feature.HISTORY_EPOCHS.since();
        counters = new ClosableTable(table).counters();
    }

    public void add(SavedRow row) {
        if (!keepsEpochs) return;
        Bytes key = row.routingKey();
        prefixes.add(Partitions.prefixOf(key).compact());
        if (counters.isPresent() && !row.isDeleted() && key.equals(LoadingMark.keyIn(key)))
            counterIn(row.values().getFirst().bytes())
                    .ifPresent(counter -> saved.put(key.compact(), counter));
    }

    /// `closedStates` are the rows that the marks of a [ClosableTable] have replaced. Gives what
    /// the operator must be told.
    public Optional<String> beginEpochs(Map<Bytes, Optional<Bytes>> closedStates) {
        if (prefixes.isEmpty()) return Optional.empty();
        HybridTime now = Snapshot.newestTime(client, List.of(table.entry())).next();
        var writer =
                new BlockWriter(
                        client,
                        table,
                        rows -> table.command(Requests.operation(List.of(), rows)),
                        () -> {});
        Map<Bytes, Long> ends = knownEnds(closedStates);
        for (Bytes prefix : prefixes) {
            Long end = ends.get(LoadingMark.keyIn(prefix));
            writer.add(
                    end == null
                            ? HistoryEpoch.begin(prefix, now)
                            : HistoryEpoch.begin(prefix, now, end));
        }
        writer.flush();
        return counters.filter(_ -> ends.isEmpty() && !saved.isEmpty())
                .map(its -> its.noticeOfLeap(HistoryEpoch.firstNumber(now)));
    }

    /// Empty unless every saved counter is continued, so that one number describes a leap.
    private Map<Bytes, Long> knownEnds(Map<Bytes, Optional<Bytes>> closedStates) {
        Counter first = saved.get(LoadingMark.KEY);
        if (first == null) return Map.of();
        Map<Bytes, Long> ends = new TreeMap<>();
        closedStates.forEach((key, state) ->
                state.flatMap(this::counterIn)
                        .filter(closed -> closed.incarnation() == first.incarnation())
                        .ifPresent(
                                closed -> ends.put(key, Math.max(closed.next(), lastLeap(key)))));
        boolean areContinued =
                saved.entrySet().stream()
                        .allMatch(each ->
                                ends.getOrDefault(each.getKey(), -1L) >= each.getValue().next());
        return areContinued ? ends : Map.of();
    }

    /// A counter is stored with its leap only at its next change.
    private long lastLeap(Bytes key) {
        return table.get(HistoryEpoch.key(key), ReadOptions.at(Consistency.LINEARIZABLE))
                .map(row -> HistoryEpoch.firstNumberIn(row.value()))
                .orElse(0L);
    }

    /// Empty for the mark of an interrupted restore.
    private Optional<Counter> counterIn(Bytes state) {
        return counters.filter(_ -> !state.equals(LoadingMark.VALUE)).map(its -> its.in(state));
    }
}
