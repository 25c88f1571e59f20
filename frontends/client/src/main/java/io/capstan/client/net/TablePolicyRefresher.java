package io.capstan.client.net;

import io.capstan.client.ReadOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.PolicyChangeCodec;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Keeps the policies of a client's [Table] objects current, because the client chooses the default
/// level of a read and whether a transaction waits. Once a table has been opened, it reads the
/// cluster's policy changes at intervals; if that fails, the tables keep what they have.
final class TablePolicyRefresher {
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);

    /// The newest known entry of one table, shared by all its [Table] objects.
    static final class SharedEntry {
        private volatile TableEntry entry;
        private volatile @Nullable SharedEntry successor;
        private HybridTime stamp = HybridTime.ZERO;

        SharedEntry(TableEntry entry) {
            this.entry = entry;
        }

        /// After an online copy, that of the table which has taken over the name.
        TableEntry get() {
            SharedEntry next = successor;
            return next == null ? entry : next.get();
        }

        /// Answers may come from replicas that lag, so the rows' timestamps decide.
        private void update(TablePolicy policy, HybridTime written) {
            if (!written.isAfter(stamp)) return;
            stamp = written;
            entry = new TableEntry(entry.id(), entry.name(), policy);
        }
    }

    private final CapstanClient client;
    private final ClientEventLoop loop;
    private final Map<TableId, WeakReference<SharedEntry>> tables = new HashMap<>();

    /// Never ends, so that the requests of a client do not depend on the garbage collector.
    private boolean isRefreshing;

    TablePolicyRefresher(CapstanClient client, ClientEventLoop loop) {
        this.client = client;
        this.loop = loop;
        loop.onTableReplaced(this::replaced);
    }

    /// `written`: the timestamp of the table's row.
    synchronized SharedEntry open(TableEntry table, HybridTime written) {
        if (!isRefreshing) refreshLater();
        isRefreshing = true;
        // A renamed table keeps its id.
        SharedEntry shared =
                find(table.id())
                        .filter(known -> known.entry.name().equals(table.name()))
                        .orElseGet(() -> new SharedEntry(table));
        tables.put(table.id(), new WeakReference<>(shared));
        shared.update(table.policy(), written);
        return shared;
    }

    /// The objects of the copy's source now stand for its target.
    synchronized void replaced(TableCopy copy) {
        find(copy.source().id())
                .ifPresent(old ->
                        old.successor =
                                open(
                                        new TableEntry(
                                                copy.target().id(),
                                                old.entry.name(),
                                                copy.target().policy()),
                                        copy.completeAt()));
    }

    private Optional<SharedEntry> find(TableId table) {
        return Optional.ofNullable(tables.get(table)).map(WeakReference::get);
    }

    private void refreshLater() {
        loop.schedule(REFRESH_INTERVAL, () -> refresh(Bytes.EMPTY));
    }

    private void refresh(Bytes after) {
        Bytes all = CatalogKeys.POLICY_CHANGES;
        var unused =
                client.systemTable()
                        .pageAsync(
                                all,
                                all.prefixEnd(),
                                Query.MAX_ROWS,
                                after,
                                ReadOptions.at(Consistency.EVENTUAL))
                        .thenApply(this::update)
                        .exceptionally(failure -> Bytes.EMPTY)
                        .thenAccept(this::continueAfter);
    }

    /// Returns where the next page begins.
    private synchronized Bytes update(CapstanClient.Page page) {
        for (Row row : page.rows()) {
            PolicyChange change = PolicyChangeCodec.INSTANCE.decode(row.value());
            find(change.table())
                    .ifPresent(shared -> shared.update(change.publishedPolicy(), row.version()));
        }
        return page.more();
    }

    private synchronized void continueAfter(Bytes key) {
        tables.values().removeIf(reference -> reference.refersTo(null));

        if (key.isEmpty()) refreshLater();
        else refresh(key);
    }
}
