package io.capstan.sql.ddl;

import io.capstan.core.access.Grant;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.ShortCard;
import io.capstan.sql.cell.MergeCard;
import io.capstan.sql.error.Notice;
import io.capstan.sql.schema.TableDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Collects the tables whose guarantees a statement sets or changes. Each gets one [ShortCard] when
/// the statement has done its work, since only then are its columns and constraints known.
final class TableCards {
    /// A keyspace as the statement has found or left it. `lines`: those that depend on the cluster.
    record Stored(String keyspace, TablePolicy policy, Placement placement, String lines) {}

    private final SchemaEdit edit;
    private final SortedSet<Integer> due = new TreeSet<>();
    private final Map<String, Stored> keyspaces = new TreeMap<>();
    private final Map<Integer, Replaced> replaced = new TreeMap<>();

    /// They are not in the catalog.
    private final Map<Integer, TableDefinition> keyValueTables = new TreeMap<>();

    private record Replaced(Stored stored, boolean wasDirectory) {}

    TableCards(SchemaEdit edit) {
        this.edit = edit;
    }

    void add(int tableOid) {
        due.add(tableOid);
    }

    void add(TableDefinition table) {
        add(table.oid());
        if (table.storage().isKeyValueTable()) keyValueTables.put(table.oid(), table);
    }

    /// The card also names the policy that the table had before the statement.
    void addAltered(TableDefinition old, TablePolicy policy, Placement placement) {
        add(old);
        var stored = new Stored(old.storage().keyspace().name(), policy, placement, "");
        replaced.putIfAbsent(old.oid(), new Replaced(stored, old.storage().isDirectory()));
    }

    /// In a small cluster a keyspace gets fewer replicas than its options imply.
    void rememberCreated(String keyspace, Placement placement, String lines) {
        remember(new Stored(keyspace, edit.database().store().policy(keyspace), placement, lines));
    }

    void remember(Stored stored) {
        keyspaces.put(stored.keyspace(), stored);
    }

    /// The cards of the tables that exist now, each with its [PlacementWarnings].
    List<Notice> notices() {
        List<Notice> notices = new ArrayList<>();
        for (int oid : due)
            find(oid)
                    .ifPresent(table -> {
                        text(table).map(Notice::of).ifPresent(notices::add);
                        notices.addAll(new PlacementWarnings(edit, table).all());
                    });
        return notices;
    }

    private Optional<TableDefinition> find(int oid) {
        return Optional.ofNullable(keyValueTables.get(oid))
                .or(() -> edit.catalog().object(TableDefinition.class, oid));
    }

    private Optional<String> text(TableDefinition table) {
        String command = ShortCard.showCommand(nameForCommands(table));
        Optional<ShortCard> old =
                Optional.ofNullable(replaced.get(table.oid()))
                        .flatMap(was -> card(was.stored(), was.wasDirectory()));
        return card(stored(table), table.storage().isDirectory())
                .map(card -> MergeCard.addTo(card, table, edit.catalog()))
                .map(card ->
                        old.isPresent()
                                ? card.formatAfter(old.get(), table.name(), command)
                                : card.format(table.name(), command));
    }

    private Stored stored(TableDefinition table) {
        return keyspaces.computeIfAbsent(
                table.storage().keyspace().name(),
                name -> new Stored(name, edit.database().store().policy(name), Placement.NONE, ""));
    }

    private Optional<ShortCard> card(Stored stored, boolean isDirectory) {
        return edit.protocols().guarantees(stored.policy())
                        instanceof ParseResult.Value<Guarantees>(Guarantees guarantees)
                ? Optional.of(
                        ShortCard.ofSql(stored.keyspace(), guarantees, stored.placement())
                                .withDirectory(isDirectory)
                                .withLines(stored.lines()))
                : Optional.empty();
    }

    private String nameForCommands(TableDefinition table) {
        return table.storage().isKeyValueTable()
                ? table.storage().keyspace().name()
                : Grant.sqlName(
                        edit.database().name(),
                        edit.catalog().schema(table.schemaOid()).name(),
                        table.name());
    }
}
