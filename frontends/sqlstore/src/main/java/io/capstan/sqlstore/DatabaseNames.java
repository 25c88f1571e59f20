package io.capstan.sqlstore;

import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Notices when the name of a database passes to another one, by a rename or after a drop. An
/// online copy of its main table is still the same database.
final class DatabaseNames {
    private record Holder(TableId table, AtomicBoolean isReplaced) {}

    private final Map<String, Holder> holders = new ConcurrentHashMap<>();

    /// Call it before anybody uses the table. `copies` is read only if the name has had another
    /// table.
    void found(String main, TableId table, Supplier<List<TableCopy>> copies) {
        Holder former = holders.putIfAbsent(main, new Holder(table, new AtomicBoolean()));
        if (former == null || former.table.equals(table)) return;
        List<TableCopy> all = copies.get();
        boolean isSame = original(table, all).equals(original(former.table, all));
        if (!isSame) former.isReplaced.set(true);
        if (!holders.replace(
                main, former, new Holder(table, isSame ? former.isReplaced : new AtomicBoolean())))
            found(main, table, copies);
    }

    private static TableId original(TableId table, List<TableCopy> copies) {
        return copies.stream()
                .filter(copy -> copy.target().id().equals(table))
                .findFirst()
                .map(copy -> original(copy.source().id(), copies))
                .orElse(table);
    }

    BooleanSupplier watch(String main) {
        Holder holder = holders.get(main);
        return holder == null ? () -> true : holder.isReplaced::get;
    }

    /// Forgets the databases that are gone. Ids only rise, so a list that is out of date shows none
    /// as large as that of a newer table.
    void retain(List<TableEntry> all) {
        long newest = all.stream().mapToLong(table -> table.id().value()).max().orElse(0);
        Set<String> names = all.stream().map(TableEntry::name).collect(Collectors.toSet());
        Set<TableId> ids = all.stream().map(TableEntry::id).collect(Collectors.toSet());
        holders.forEach((name, holder) -> {
            if (holder.table.value() < newest
                    && !names.contains(name)
                    && !ids.contains(holder.table)
                    && holders.remove(name, holder)) holder.isReplaced.set(true);
        });
    }
}
