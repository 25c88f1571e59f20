package io.capstan.backup.cluster;

import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.client.net.Response;
import java.util.List;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.client.net.Receipt;
import java.util.Optional;
import java.util.TreeSet;
import java.util.SortedSet;
import io.capstan.backup.row.RowCursor;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.quorum.ReplicaCount;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads a table so that no acknowledged write is missing. Its pages are no single point in time.
///
/// A table without linearizable reads is read from all replicas, because a request may have written
/// to only one. Once that fails, it is read from enough replicas to meet every write quorum. If its
/// requests cannot choose replicas, the reader waits, and then accepts rows that are as stale.
///
/// A backup [settles for less][#ofLiveReplicas], and [says so][#gap].
public final class CurrentRows {
    /// What replicas can prove, with the errors of clocks.
    private static final Duration STALENESS = Duration.ofSeconds(2);

    private final CapstanClient client;
    private final Table table;
private final boolean isStale;

/// How many replicas meet every write quorum.
private final int enoughReplicas;

private final SortedSet<String> unreadNodes = new TreeSet<>();
private boolean settlesForLess;
private ReadOptions level;
private boolean isLevelLowered;

/// How many replicas a read asks for; 0 if its level decides.
private int replicas;

public CurrentRows(CapstanClient client, Table table) {
this.client = client;
this.table = table;
TablePolicy policy = table.policy();
isStale = !policy.has(Trait.LINEARIZABLE) && !policy.has(Trait.REQUEST_QUORUMS);
if (isStale || policy.has(Trait.LINEARIZABLE)) {
level = ReadOptions.at(isStale ? staleLevel(policy) : Consistency.LINEARIZABLE);
enoughReplicas = 0;
return;
}
level = weakestLevel();
replicas = policy.replicas();
enoughReplicas = replicas - new QuorumSizes(policy).guaranteedHolders() + 1;
}

/// Reads from as many replicas as answer, down to one.
static CurrentRows ofLiveReplicas(CapstanClient client, Table table) {
var rows = new CurrentRows(client, table);
rows.settlesForLess = true;
return rows;
}

private ReadOptions weakestLevel() { return ReadOptions.at(table.policy().floor().orElse(Consistency.EVENTUAL)); }

private static Consistency staleLevel(TablePolicy policy) {
        Consistency bounded = new Consistency.Bounded(STALENESS);
        return policy.floor().filter(least -> !bounded.isAtLeast(least)).orElse(bounded);
    }

    public RowCursor read() {
        if (isStale) client.runtime().sleep(STALENESS);
        return new TableCursor(table.name(), table.policy(), this::page);
}

private CapstanClient.Page page(Bytes after) {
Response<CapstanClient.Page> page = ask(some -> some.withReceipts().page(Bytes.EMPTY, Bytes.EMPTY, TableCursor.PAGE_ROWS, after, level));
if (isPartial()) unreadNodes.addAll(page.receipt().silent());
return page.value();
}

private boolean isPartial() { return isLevelLowered || (replicas > 0 && replicas < table.policy().replicas()); }

/// Which acknowledged writes the rows so far may lack.
Optional<String> gap() {
if (!isPartial()) return Optional.empty();
int all = table.policy().replicas();
return Optional.of(table.name() + " was read from " + Math.max(1, replicas) + " of " + all + " replicas, and may lack writes that only " + (unreadNodes.isEmpty() ? "the others" : String.join(" or ", unreadNodes)) + " held"
+ (table.policy().quorum().filter(QuorumPolicy::sloppy).isPresent() ? ", or a spare" : "")
+ (isLevelLowered || replicas < enoughReplicas ? "" : "; it has all that reached its write_quorum"));
}

/// The context with which a write replaces all siblings of the key.
Bytes context(Bytes key) { return ask(some -> some.siblings(key, level)).context(); }

private <T> T ask(Function<Table, T> read) {
while (true) {
Table some = replicas == 0 ? table : table.withReplicas(isPartial() ? ReplicaCount.exactly(replicas) : ReplicaCount.ALL);
boolean mayAskFewer = replicas > (settlesForLess ? 1 : enoughReplicas);
boolean mayLowerLevel = settlesForLess && isStale && !isLevelLowered;
if (!mayAskFewer && !mayLowerLevel) return BlockingRequests.read(() -> read.apply(some));
try { return read.apply(some); }
catch (CapstanException _) {
if (mayAskFewer) replicas--;
level = weakestLevel();
isLevelLowered = mayLowerLevel;
}
}
}
}
