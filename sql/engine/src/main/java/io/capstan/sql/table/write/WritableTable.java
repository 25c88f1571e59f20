package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.binder.CalledFunctions;
import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Replay;
import io.capstan.sql.relation.Column;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.KeyFormat;
import io.capstan.sql.table.StoredTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table with its defaults, checks, indexes and foreign keys bound. Plans share it.
public final class WritableTable {
    /// A CHECK constraint that can be evaluated.
    record Check(CheckConstraint definition, RowExpression condition) {}

    private static final Object[] NO_PARAMETERS = {};

    private final CatalogNamespace names;
    private final StoredTable stored;
    private final List<@Nullable RowExpression> defaults = new ArrayList<>();
    private final List<Check> checks;
    private final List<BoundIndex> indexes;
    private final List<TableLink> parents;
    private final List<TableLink> enforcedParents;
    private final List<TableLink> enforcedChildren;
    private final List<TableLink> deferrableKeys;
    private final List<Exclusion> exclusions;
    private final PartitionConstraint partitionConstraint;
    private final List<BoundTrigger> triggers;

    /// Also those of the partitions or children that it stands for.
    private final List<TriggerDefinition.Timing> triggerTimings;

    private final BoundStatement expressions;
    private final @Nullable IdentityCheck identityOfUpdates;
    private final @Nullable IdentityCheck identityOfDeletions;

    final List<Integer> storageIds;

    /// The positions of the generated columns.
    final int[] generated;

    /// The positions of the columns that may refuse NULL, by themselves or by their domain.
    final int[] checkedForNull;

    /// Whether a changed row can concern others, through a foreign key or a constraint that is
    /// checked later.
    final boolean linksRows;

    /// The foreign keys from or to the table whose children are available, enforced or not.
    final List<TableLink> availableLinks;

    /// The foreign keys from and to the table that a [DistributedValidation] may have checked in
    /// part, enforced or not.
    final List<TableLink> unvalidatedParents;

    final List<SqlCatalog.Reference> unvalidatedChildren;

    private @Nullable WritableTable withDescendants;
    private @Nullable PartitionRouting routing;

    public WritableTable(CatalogNamespace names, TableDefinition table) {
        this(names, (StoredTable) names.relation(table));
    }

    private WritableTable(CatalogNamespace names, StoredTable stored) {
        this.names = names;
        this.stored = stored;
        TableDefinition table = stored.definition();
        names.requireWhole(table.oid(), _ -> true);
        StatementBinder binder = StatementBinder.forDefinitions(names);
        RowScope scope = binder.scope(table.name(), stored.columns());
        try {
            for (int i = 0; i < table.columns().size(); i++)
                defaults.add(bindDefault(scope, table.columns().get(i), stored.columns().get(i)));
            checks =
                    table.checks().stream()
                            .sorted(Comparator.comparing(CheckConstraint::name))
                            .map(check ->
                                    new Check(
                                            check,
                                            scope.condition(check.condition(), Clause.CHECK)))
                            .toList();
            indexes =
                    table.allIndexes().stream()
                            .filter(index ->
                                    table.hasCells()
                                            ? CellConstraints.isUniqueKey(index)
                                            : !index.isPrimary())
                            .map(index -> new BoundIndex(table, index, scope, names.catalog()))
                            .toList();
        } catch (SqlException error) {
            throw error.withoutPosition();
        }
        partitionConstraint = new PartitionConstraint(names, table, scope);
        expressions = binder.finish();
        deferrableKeys =
                table.allIndexes().stream()
                        .filter(index -> index.isDeferrable() && !index.isExclusion())
                        .map(index -> new TableLink(names.catalog(), table, index))
                        .toList();
        exclusions =
                indexes.stream()
                        .filter(index -> index.definition().isExclusion())
                        .map(index -> new Exclusion(names, table, index))
                        .toList();
        SqlCatalog catalog = names.catalog();
        identityOfUpdates = IdentityCheck.of(catalog, stored, Publication.Action.UPDATE);
        identityOfDeletions = IdentityCheck.of(catalog, stored, Publication.Action.DELETE);
        triggers = BoundTrigger.of(names, table);
        triggerTimings =
                (stored.hasDescendants() ? catalog.withDescendants(table) : List.of(table))
                        .stream()
                                .flatMap(each -> TriggerDefinition.of(catalog, each.oid()).stream())
                                .filter(trigger ->
                                        trigger.firing() != TriggerDefinition.Firing.DISABLED)
                                .map(trigger -> trigger.event().timing())
                                .distinct()
                                .toList();
        parents =
                table.foreignKeys().stream()
                        .map(key -> new TableLink(catalog, table, key))
                        .toList();
        enforcedParents =
                parents.stream().filter(link -> catalog.enforces(table.oid(), link.key())).toList();
        enforcedChildren =
                catalog.referencesToRowsOf(table).stream()
                        .filter(found -> catalog.enforces(table.oid(), found.key()))
                        .map(found -> new TableLink(catalog, found.child(), found.key()).in(table))
                        .toList();
        availableLinks =
                Stream.concat(
                                parents.stream().filter(_ -> table.hasCells()),
                                catalog.referencesTo(table.oid()).stream()
                                        .filter(found -> found.child().hasCells())
                                        .map(found ->
                                                new TableLink(catalog, found.child(), found.key())))
                        .toList();
        unvalidatedParents =
                parents.stream()
                        .filter(link -> DistributedValidation.mayHaveProgress(table, link.key()))
                        .toList();
        unvalidatedChildren =
                catalog.referencesTo(table.oid()).stream()
                        .filter(found ->
                                DistributedValidation.mayHaveProgress(found.child(), found.key()))
                        .toList();
        linksRows =
                !(availableLinks.isEmpty()
                        && unvalidatedParents.isEmpty()
                        && unvalidatedChildren.isEmpty()
                        && enforcedParents.isEmpty()
                        && enforcedChildren.isEmpty()
                        && deferrableKeys.isEmpty()
                        && exclusions.isEmpty());
        storageIds = List.copyOf(table.storageIds());
        generated =
                positions(
                        table, column -> column.defaultValue() instanceof ColumnDefault.Generated);
        checkedForNull = positions(table, column -> column.notNull() || column.type().isDomain());
    }

    private static int[] positions(TableDefinition table, Predicate<TableColumn> wanted) {
        return IntStream.range(0, table.columns().size())
                .filter(i -> wanted.test(table.columns().get(i)))
                .toArray();
    }

    private @Nullable RowExpression bindDefault(RowScope scope, TableColumn column, Column target) {
        return switch (column.defaultValue()) {
            case ColumnDefault.Identity _ -> null;
            case ColumnDefault.None _ ->
                    names.catalog()
                            .object(DomainDefinition.class, column.type().oid())
                            .map(DomainDefinition::defaultValue)
                            .map(value -> scope.assignment(value, target, Clause.COLUMN_DEFAULT))
                            .orElse(null);
            case ColumnDefault.Value value ->
                    value.sequenceOid() != 0
                            ? null
                            : scope.assignment(value.expression(), target, Clause.COLUMN_DEFAULT);
            case ColumnDefault.Generated generated ->
                    scope.assignment(generated.expression(), target, Clause.GENERATED_COLUMN);
        };
    }

    /// The table together with its partitions or children, which a [TreeWriter] writes.
    public WritableTable withDescendants() {
        if (stored.withDescendants().equals(stored)) return this;
        if (withDescendants == null)
            withDescendants = new WritableTable(names, stored.withDescendants());
        return withDescendants;
    }

    /// For a statement that cannot start again when it first checks a foreign key.
    public void dependOnParents(WriteContext context) {
        for (TableLink link : enforcedParents)
            if (!link.child().hasCells())
                context.transaction().protection().dependOnLocks(link.parent());
    }

    /// The same table under other storage ids, which the catalog does not have.
    WritableTable in(TableDefinition moved) {
        return new WritableTable(names, names.unlisted(moved));
    }

    /// The table as ONLY means it.
    public WritableTable alone() {
        return stored.hasDescendants() ? new WritableTable(names, definition()) : this;
    }

    /// Null if no publication objects to the operation.
    @Nullable IdentityCheck identityCheck(WriteOperation operation) {
        if (operation == WriteOperation.UPDATE) return identityOfUpdates;
        return operation == WriteOperation.DELETE ? identityOfDeletions : null;
    }

    PartitionRouting routing() {
        if (routing == null) routing = new PartitionRouting(names, stored);
        return routing;
    }

    /// What its defaults, checks and indexes call.
    public CalledFunctions called() {
        return expressions.called();
    }

    /// Its defaults, checks and indexes.
    public BoundStatement expressions() {
        return expressions;
    }

    /// The keys that the change gives its row, in the table and in all but its inverted indexes.
    public List<Bytes> newKeys(RowChange change, WriteContext context) {
        Execution execution = start(context);
        List<Bytes> keys = keysOf(change.after(), execution);
        keys.removeAll(keysOf(change.before(), execution));
        return keys;
    }

    private List<Bytes> keysOf(@Nullable Object @Nullable [] row, Execution execution) {
        List<Bytes> keys = new ArrayList<>();
        if (row == null) return keys;
        keys.add(stored.keyOf(row));
        for (BoundIndex index : indexes())
            if (index.definition().isMaintained() && !index.definition().method().isInverted())
                for (BoundIndex.Entry entry : index.entries(execution, row, keys.getFirst()))
                    keys.add(entry.key());
        return keys;
    }

    public StoredTable stored() {
        return stored;
    }

    public TableDefinition definition() {
        return stored.definition();
    }

    /// The keys of a secondary index, which may be on expressions.
    public KeyFormat keyFormat(IndexDefinition index) {
        return indexes.stream()
                .filter(bound -> bound.definition().oid() == index.oid())
                .findFirst()
                .orElseThrow()
                .format();
    }

    Execution start(WriteContext context) {
        return expressions.start(context, NO_PARAMETERS);
    }

    @Nullable RowExpression defaultOf(int position) {
        return defaults.get(position);
    }

    /// A default without an expression takes a value of a sequence.
    public boolean hasReplayableDefault(int position) {
        RowExpression value = defaults.get(position);
        ColumnDefault source = definition().columns().get(position).defaultValue();
        if (source instanceof ColumnDefault.Identity
                || (source instanceof ColumnDefault.Value given && given.sequenceOid() != 0))
            return true;
        return value == null
                ? source instanceof ColumnDefault.None
                : Replay.allows(value.expression());
    }

    List<Check> checks() {
        return checks;
    }

    Check check(int oid) {
        return checks.stream()
                .filter(check -> check.definition().oid() == oid)
                .findFirst()
                .orElseThrow();
    }

    /// False while its triggers are disabled.
    boolean enforces(ForeignKey key) {
        return names.catalog().enforces(definition().oid(), key);
    }

    List<BoundIndex> indexes() {
        return indexes;
    }

    PartitionConstraint partitionConstraint() {
        return partitionConstraint;
    }

    List<BoundTrigger> triggers() {
        return triggers;
    }

    boolean hasTriggers() {
        return !triggerTimings.isEmpty();
    }

    /// Whether a new row concerns nothing but the table itself, and is part of the transaction.
    public boolean isIndependent() {
        return !hasTriggers()
                && !stored.hasDescendants()
                && !expressions.callsRoutines()
                && !linksRows
                && definition().storage().keyspace().transactional();
    }

    /// Whether triggers may run while the statement still reads.
    public boolean hasBeforeTriggers() {
        return triggerTimings.contains(TriggerDefinition.Timing.BEFORE);
    }

    List<Exclusion> exclusions() {
        return exclusions;
    }

    List<TableLink> deferrableKeys() {
        return deferrableKeys;
    }

    /// The table's own foreign keys.
    List<TableLink> parents() {
        return parents;
    }

    /// The table's own foreign keys, unless its triggers are disabled.
    List<TableLink> enforcedParents() {
        return enforcedParents;
    }

    /// The foreign keys that refer to the table, unless its triggers are disabled.
    List<TableLink> enforcedChildren() {
        return enforcedChildren;
    }
}
