package io.capstan.dynamo.api;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.dynamo.program.ReadProgram;
import io.capstan.dynamo.store.Items;
import io.capstan.dynamo.store.RequestMemory;
import io.capstan.dynamo.store.Table;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads one page of a query or a scan: items in the order of their rows, until the limit or 1 MB.
/// Both count before any filter.
final class PagedRead {
    private static final int PAGE_BYTES = 1 << 20;

    private final Items items;
    private final Table table;
    private final @Nullable SecondaryIndex index;
    private final boolean isConsistent;
    private final boolean fetches;
    private final List<Item> found = new ArrayList<>();
    private long bytes;
    private long fetchedBytes;
    private double fetchUnits;
    private boolean isFull;

    /// If it `fetches`, a local index gives whole items.
    PagedRead(
            Items items,
            Table table,
            @Nullable SecondaryIndex index,
            boolean isConsistent,
            boolean fetches) {
        this.items = items;
        this.table = table;
        this.index = index;
        this.isConsistent = isConsistent;
        this.fetches = fetches;
    }

    /// The index that a request may read.
    static SecondaryIndex index(Table table, String name, boolean isConsistent) {
        SecondaryIndex index =
                table.definition()
                        .index(name)
                        .orElseThrow(() ->
                                ApiException.validation(
                                        "The table does not have the specified index: " + name));
        if (index.isGlobal() && isConsistent)
            throw ApiException.validation(
                    "Consistent reads are not supported on global secondary indexes");
        var progress = table.definition().progress();
        // With this error the catalog waits for a newer definition, and at last asks the client to
        // retry.
        if (progress.rebuild().isRunning() && progress.isIncomplete(index))
            throw new ApiException(ErrorType.RESOURCE_NOT_FOUND, "Index is being rebuilt: " + name);
        if (progress.isIncomplete(index))
            throw ApiException.validation(
                    "Cannot read from backfilling global secondary index: " + name);
        return index;
    }

    /// The row of a key that a client gives to go on after.
    Bytes rowOfStartKey(Item key) {
        WriteRules rules = table.rules();
        if (!key.attributes().keySet().equals(keyNames())
                || !rules.key().hasTypes(key)
                || (index != null && !index.key().hasTypes(key)))
            throw ApiException.validation(
                    "The provided starting key is invalid"
                            + (index != null && key.attributes().size() != keyNames().size()
                                    ? ""
                                    : ": The provided key element does not match the schema"));
        rules.key().checkSizes(key);
        if (index != null) index.key().checkSizes(key);
        return rowOf(key);
    }

    Bytes rowOf(Item item) {
        Bytes itemRow = RowKeys.item(table.rules(), item);
        return index == null ? itemRow : RowKeys.entry(table.rules(), index, item, itemRow);
    }

    private Set<String> keyNames() {
        Set<String> names = new TreeSet<>(table.rules().key().names());
        if (index != null) names.addAll(index.key().names());
        return names;
    }

    /// Adds the items of the range that come after the row `after`, which may be empty. It can be
    /// called for several ranges in turn.
    Promise<Nothing> read(KeyRange range, boolean isBackward, Bytes after, long limit) {
        Bytes[] bounds = {range.from(), range.until()};
        int moving = isBackward ? 1 : 0;
        if (!after.isEmpty())
            bounds[moving] =
                    isBackward
                            ? Collections.min(List.of(after, range.until()))
                            : Collections.max(List.of(RowKeys.after(after), range.from()));
        return Promise.until(() -> {
            if (isFull || bounds[0].compareTo(bounds[1]) >= 0) return Promise.of(true);
            int maxRows = (int) Math.min(limit - found.size(), ReadProgram.Range.MAX_ROWS);
            ReadProgram.Range rest =
                    new ReadProgram.Range(
                            RowKeys.indexId(index),
                            bounds[0],
                            bounds[1],
                            isBackward,
                            maxRows,
                            (int) (PAGE_BYTES - bytes - fetchedBytes));
            return items.page(table, rest, isConsistent)
                    .map(page -> {
                        for (Bytes row : page.rows())
                            if (!isFull) add(ValueCodec.decode(row), limit);
                        bounds[moving] = page.rest();
                        return page.rest().isEmpty();
                    });
        });
    }

    /// Without memory for the item, the page ends before it.
    private void add(Item stored, long limit) {
        if (!items.storage().memory().tryHold(stored)) {
            if (found.isEmpty()) throw RequestMemory.refusal();
            isFull = true;
            return;
        }
        Item entry =
                index == null || index.isGlobal()
                        ? stored
                        : index.project(stored, table.rules().key());
        found.add(fetches ? stored : entry);
        bytes += entry.itemSize();
        if (fetches) {
            fetchUnits += Consumption.readUnits(stored.itemSize(), isConsistent);
            // A fetched item counts towards the page in whole read units.
            fetchedBytes +=
                    Math.ceilDiv((long) stored.itemSize(), Consumption.READ_UNIT_BYTES)
                            * Consumption.READ_UNIT_BYTES;
        }
        isFull = found.size() == limit || bytes + fetchedBytes >= PAGE_BYTES;
    }

    /// Whether filtering and converting the page would hold up the loop.
    boolean isLarge() {
        return bytes + fetchedBytes > PAGE_BYTES / 16;
    }

    List<Item> found() {
        return found;
    }

    /// As in DynamoDB, a full page has a last key even if nothing follows.
    Optional<Item> lastKey() {
        return isFull ? Optional.of(found.getLast().only(keyNames())) : Optional.empty();
    }

    void chargeTo(Consumption consumption) {
        consumption.add(table, RowKeys.indexId(index), Consumption.readUnits(bytes, isConsistent));
        consumption.add(table, 0, fetchUnits);
    }
}
