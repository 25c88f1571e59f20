package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.inverted.InvertedPart;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.nearest.Metric;
import io.capstan.sql.nearest.VectorIndex;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.plan.ComputedIndex;
import io.capstan.sql.plan.Hierarchy;
import io.capstan.sql.plan.InvertedIndex;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.relation.TableReader;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.MaterializedQuery;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.OperatorDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A table's definition in the form that queries use. Its own columns are followed by
/// [Column#VERSION], except in a key-value table. A table without primary key has a hidden last
/// column, its row id.
///
/// The value of an index entry is the key of its row, without the storage id.
public final class StoredTable
        implements BaseTable, ComputedIndex.Owner, InvertedIndex.Owner, Hierarchy.Owner {
    private static final Column ROW_ID = new Column("row id", SqlType.BYTEA, 0, true, true);

    private final String schema;
    private final FetchSize fetchSize = new FetchSize();
    private final TableDefinition definition;
    private final RowFormat format;
    private final List<Column> columns = new ArrayList<>();
    private final List<Column> shownColumns = Collections.unmodifiableList(columns);
    private final List<Index> indexes = new ArrayList<>();
    private final List<ComputedIndex> computedIndexes = new ArrayList<>();
    private final List<InvertedIndex> invertedIndexes = new ArrayList<>();
    private final List<IndexDefinition> withUserObjects = new ArrayList<>();
    private final Map<String, KeyFormat> keyFormats = new LinkedHashMap<>();
    private final Map<String, VectorIndex> vectorIndexes = new TreeMap<>();
    private final BitSet allColumns = new BitSet();
    private final int[] keyPositions;
    private @Nullable SqlTransaction past;
    private final @Nullable CatalogNamespace names;
    private final @Nullable TableTree tree;
    private @Nullable StoredTable withDescendants;
    private @Nullable List<KeyFormat> referencedKeys;

    /// Without the indexes on expressions and the partial ones.
    public StoredTable(String schema, TableDefinition definition) {
        this(schema, definition, definition.lastColumnNumber(), null, null);
    }

    /// The table together with its descendants.
    private StoredTable(StoredTable alone, CatalogNamespace names) {
        this.names = names;
        schema = alone.schema;
        past = alone.past;
        definition = alone.definition;
        format = alone.format;
        columns.addAll(alone.columns.subList(0, definition.columns().size() + 1));
        keyPositions = new int[] {columns.size(), columns.size() + 1};
        columns.addAll(List.of(Column.TABLEOID, Column.CTID));
        indexes.add(
                new Index(
                        ROW_ID.name(),
                        Arrays.stream(keyPositions)
                                .mapToObj(position -> new Index.Part(position, false, false))
                                .toList(),
                        true,
                        true,
                        false));
        tree = new TableTree(this, names);
    }

    /// Hides the columns after `lastVisibleNumber`. `functions` binds the expressions of indexes.
    StoredTable(
            String schema,
            TableDefinition definition,
            int lastVisibleNumber,
            @Nullable Namespace functions,
            @Nullable CatalogNamespace names) {
        this.names = names;
        this.tree = null;
        this.schema = schema;
        this.definition = definition;
        this.format =
                definition.storage().isKeyValueTable()
                        ? new KeyValueRowFormat()
                        : new ColumnRowFormat(definition);
        for (TableColumn column : definition.columns()) {
            columns.add(
                    new Column(
                            column.name(),
                            column.type(),
                            column.number(),
                            column.notNull(),
                            column.number() > lastVisibleNumber));
        }
        if (!definition.storage().isKeyValueTable()) columns.add(Column.VERSION);
        definition.primaryKey().ifPresentOrElse(this::addIndex, this::addRowId);
        for (IndexDefinition declared : definition.indexes()) {
            IndexDefinition index =
                    definition.hasCells()
                            ? CellIndex.of(definition, declared).map(CellIndex::stored).orElse(null)
                            : declared;
            if (index == null || index.isPrimary() || index.state() != IndexDefinition.State.VALID)
                continue;
            if (index.isSimple()) addIndex(index);
            else if (functions != null
                    && !appliesUserOperator(index)
                    && !addComputedIndex(index, functions)) withUserObjects.add(index);
        }
        computedIndexes.add(RowLocations.INDEX);
        allColumns.set(0, columns.size());
        keyPositions = indexes.getFirst().parts().stream().mapToInt(Index.Part::column).toArray();
    }

    /// With a transaction, the table has the rows that it had at the time of that.
    StoredTable readThrough(@Nullable SqlTransaction earlier) {
        past = earlier;
        return this;
    }

    /// The transaction through which it shows earlier rows, if any. `own` is that of the session.
    public @Nullable SqlTransaction pastIn(@Nullable SqlTransaction own) {
        if (past != null) return names != null && names.isOfPresent() ? null : past;
        return own != null && own.readsThePast() && !definition.storage().isTemporary()
                ? own
                : null;
    }

    public boolean isOfThePast() {
        return past != null;
    }

    private void addRowId() {
        indexes.add(
                new Index(
                        ROW_ID.name(),
                        List.of(new Index.Part(columns.size(), false, false)),
                        true,
                        true,
                        false));
        columns.add(ROW_ID);
    }

    private void addIndex(IndexDefinition index) {
        indexes.add(describe(index, i -> definition.column(index.parts().get(i).column()).type()));
        keyFormats.put(index.name(), KeyFormat.of(definition, index));
    }

    /// The planner binds an index among built-in objects, where NULLIF would get another `=`.
    private boolean appliesUserOperator(IndexDefinition index) {
        return index.expressions().stream()
                .flatMap(expression -> expression.bindings().objects().stream())
                .anyMatch(oid ->
                        names != null
                                && names.catalog()
                                        .object(OperatorDefinition.class, oid)
                                        .isPresent());
    }

    /// Indexes that name a user's functions or types need the namespace, which is still making this
    /// table while the constructor runs.
    private void addIndexesWithUserObjects() {
        while (names != null && !withUserObjects.isEmpty()) {
            var _ = addComputedIndex(withUserObjects.getFirst(), names);
            withUserObjects.removeFirst();
        }
    }

    private boolean addComputedIndex(IndexDefinition index, Namespace functions) {
        RowScope scope =
                StatementBinder.forDefinitions(functions).scope(definition.name(), columns);
        try {
            List<Expression> keys = new ArrayList<>();
            for (IndexDefinition.Part part : index.parts()) {
                RowExpression key =
                        part.expression() == null
                                ? scope.value(
                                        Parser.parseExpression(
                                                Identifiers.quote(
                                                        definition.column(part.column()).name())),
                                        Clause.INDEX_EXPRESSION)
                                : scope.value(part.expression(), Clause.INDEX_EXPRESSION);
                keys.add(key.expression());
            }
            Expression predicate =
                    index.predicate() == null
                            ? Constant.TRUE
                            : scope.condition(index.predicate(), Clause.INDEX_PREDICATE)
                                    .expression();
            var computed =
                    new ComputedIndex(describe(index, i -> keys.get(i).type()), keys, predicate);
            List<SqlType> types = keys.stream().map(Expression::type).toList();
            if (!index.method().isInverted()) computedIndexes.add(computed);
            else if (computed.index().ordered()) addInvertedIndex(index, computed, types);
            keyFormats.put(index.name(), KeyFormat.of(index, types));
            return true;
        } catch (SqlException _) {
            // It uses a column that a view does not see, or that a schema change is replacing.
            return false;
        }
    }

    private void addInvertedIndex(
            IndexDefinition index, ComputedIndex computed, List<SqlType> types) {
        Optional<VectorIndex> vectors =
                names == null
                        ? Optional.empty()
                        : VectorIndex.of(definition, index, types.getFirst(), names.catalog());
        Metric metric = vectors.map(VectorIndex::metric).orElse(null);
        invertedIndexes.add(new InvertedIndex(computed, InvertedPart.of(index, types), metric));
        vectors.ifPresent(found -> vectorIndexes.put(index.name(), found));
    }

    VectorIndex vectorIndex(String name) {
        return Objects.requireNonNull(vectorIndexes.get(name));
    }

    private Index describe(IndexDefinition index, IntFunction<SqlType> typeOfPart) {
        List<Index.Part> parts = new ArrayList<>();
        for (IndexDefinition.Part part : index.parts()) {
            SqlType type = typeOfPart.apply(parts.size());
            parts.add(
                    new Index.Part(
                            definition.position(part.column()),
                            part.descending(),
                            part.nullsFirst(),
                            !part.keyType(type).equals(type)));
        }
        return new Index(
                        index.name(),
                        parts,
                        index.isPrimary(),
                        index.isUnique(),
                        keyspaceOf(index.isPrimary()).ordered())
                .withBuckets(index.buckets());
    }

    @Override
    public String schema() {
        return schema;
    }

    @Override
    public String name() {
        return definition.name();
    }

    @Override
    public int oid() {
        return definition.oid();
    }

    @Override
    public List<Column> columns() {
        return shownColumns;
    }

    @Override
    public List<Index> indexes() {
        return Collections.unmodifiableList(indexes);
    }

    @Override
    public List<ComputedIndex> computedIndexes() {
        addIndexesWithUserObjects();
        return Collections.unmodifiableList(computedIndexes);
    }

    @Override
    public List<InvertedIndex> invertedIndexes() {
        addIndexesWithUserObjects();
        return Collections.unmodifiableList(invertedIndexes);
    }

    @Override
    public boolean covers(Index index, BitSet wanted) {
        return !index.primary()
                && !index.equals(RowLocations.INDEX.index())
                && new IndexEntries(this, index).have(wanted);
    }

    @Override
    public StoredTable withDescendants() {
        if (names == null
                || tree != null
                || (!definition.isPartitioned() && names.catalog().children(oid()).isEmpty()))
            return this;
        if (withDescendants == null) withDescendants = new StoredTable(this, names);
        return withDescendants;
    }

    @Override
    public boolean isNeverNull(int position) {
        return columns().get(position).notNull()
                && (!hasDescendants() || definition().isPartitioned());
    }

    @Override
    public boolean hasDescendants() {
        return tree != null;
    }

    /// Only if it [has descendants][#hasDescendants].
    public TableTree tree() {
        return Objects.requireNonNull(tree);
    }

    @Override
    public Hierarchy hierarchy() {
        return tree().hierarchy();
    }

    @Override
    public void requireVersions() {
        for (TableDefinition table : tree == null ? List.of(definition) : tree.withRows())
            if (table.storage().isKeyValueTable() || !table.storage().keyspace().transactional())
                throw SqlException.unsupported("xmin of table \"" + table.name() + "\"")
                        .withDetail("Only the rows of SQL tables with isolation have versions.");
        if (names != null) names.store().require(Feature.ROW_VERSIONS, "xmin");
    }

    @Override
    public Bytes tidOf(@Nullable Object[] row) {
        var locations = new RowLocations(this);
        return locations.withVersion(
                tree == null
                        ? locations.of(row)
                        : (Bytes) Objects.requireNonNull(row[row.length - 1]),
                row);
    }

    @Override
    public List<Integer> identifyingColumns() {
        return definition
                .primaryKey()
                .map(key -> key.columns().stream().map(definition::position).toList())
                .orElseGet(BaseTable.super::identifyingColumns);
    }

    @Override
    public TableReader reader(StatementContext context) {
        if (tree != null) return tree.reader(context);
        return new StoredTableReader(
                this,
                past == null
                        ? ((TableContext) context).rowsToRead(definition)
                        : past.rows(definition),
                fetchSize,
                context.memory(),
                ((TableContext) context).pushdown(),
                (TableContext) context);
    }

    @Override
    public boolean isMaterializedView() {
        return definition.isMaterializedView();
    }

    void requirePopulated() {
        MaterializedQuery query = definition.traits().query();
        if (query == null || query.populated()) return;
        throw SqlErrors.of(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "materialized view \"%s\" has not been populated",
                        name())
                .withHint("Use the REFRESH MATERIALIZED VIEW command.");
    }

    @Override
    public int hashedColumns() {
        return MergedColumns.hashedIn(definition).size();
    }

    @Override
    public boolean acceptsPrograms() {
        Keyspace keyspace = definition.storage().keyspace();
        return format instanceof ColumnRowFormat
                && keyspace.transactional()
                && !definition.storage().isTemporary()
                && !KeyspaceNames.isDirectory(keyspace.name());
    }

    @Override
    public boolean acceptsJoins() {
        return names != null && names.store().isKnownToAllow(Feature.SHARD_JOINS);
    }

    @Override
    public OptionalInt storageBeside(BaseTable scanned) {
        Keyspace keyspace = definition.storage().keyspace();
        return scanned instanceof StoredTable other
                        && other.definition.storage().keyspace().equals(keyspace)
                        && keyspace.ordered()
                        && acceptsPrograms()
                        && tree == null
                        && past == null
                        && other.past == null
                ? OptionalInt.of(definition.storage().id())
                : OptionalInt.empty();
    }

    @Override
    public boolean acceptsIndexCounts() {
        return names != null && names.store().isKnownToAllow(Feature.INDEX_COUNTS);
    }

    @Override
    public @Nullable Object missingValue(int position) {
        return position < definition.columns().size()
                ? definition.columns().get(position).missingValue()
                : null;
    }

    public TableDefinition definition() {
        return definition;
    }

    public RowFormat format() {
        return format;
    }

    /// The number of values in a row.
    public int width() {
        return columns.size();
    }

    public boolean hasRowId() {
        return columns.size() > definition.columns().size() + 1;
    }

    public RowCursor scanAll(TableContext context) {
        return reader(context).scan(allColumns, Integer.MAX_VALUE);
    }

    public Bytes keyOf(@Nullable Object[] row) {
        @Nullable Object[] values = new Object[keyPositions.length];
        for (int i = 0; i < values.length; i++) values[i] = row[keyPositions[i]];
        return format.key(values);
    }

    /// Whether the rows have the very same objects in their keys, as after an UPDATE of other
    /// columns.
    @SuppressWarnings("ReferenceEquality")
    public boolean sharesKey(@Nullable Object[] row, @Nullable Object[] other) {
        for (int position : keyPositions) if (row[position] != other[position]) return false;
        return true;
    }

    /// For a table with a primary key.
    public Bytes wholeKeyOf(@Nullable Object[] row) {
        return keyFormat(indexes.getFirst())
                .wholeKey(Arrays.stream(keyPositions).mapToObj(i -> row[i]).toArray());
    }

    /// The row's key in an index without [ShortenedKeys]' hash. For a secondary one the primary key
    /// follows.
    Bytes wholeKeyIn(Index index, @Nullable Object[] row, TableContext context) {
        Bytes primary = hasRowId() ? keyOf(row) : wholeKeyOf(row);
        return index.primary()
                ? primary
                : context.wholeKeyIn(
                                names == null ? context.names() : names,
                                definition,
                                index.name(),
                                row)
                        .concat(primary.slice(StorageKeys.PREFIX_BYTES, primary.length()));
    }

    /// The key of the row that an index entry with this value points to.
    public Bytes rowKey(Bytes entryValue) {
        return StorageKeys.prefix(definition.storage().id()).concat(entryValue);
    }

    /// A row that the transaction has locked or read, with a [LargeValue] for each value in chunks.
    public @Nullable Object[] decode(Bytes key, Bytes value, TableContext context) {
        if (!format.hasChunks(value)) return format.decode(key, value, allColumns);
        context.transaction().chunks().noteReferences(definition);
        return decode(
                key,
                value,
                new ChunkReader(context, context.transaction().rows(definition))::unread);
    }

    public @Nullable Object[] decode(
            Bytes key, Bytes value, BiFunction<ChunkedValue, SqlType, Object> large) {
        return format.decode(key, value, allColumns, large);
    }

    Keyspace keyspaceOf(boolean primaryKey) {
        Keyspace keyspace = definition.storage().keyspace();
        return primaryKey ? keyspace : keyspace.forIndexes();
    }

    BitSet allColumns() {
        return allColumns;
    }

    KeyFormat keyFormat(Index index) {
        return Objects.requireNonNull(keyFormats.get(index.name()));
    }

    /// The indexes whose entries the writers of children lock.
    List<KeyFormat> referencedKeys() {
        if (referencedKeys == null)
            referencedKeys =
                    definition.allIndexes().stream()
                            .filter(this::isReferenced)
                            .map(index -> KeyFormat.of(definition, index))
                            .toList();
        return referencedKeys;
    }

    private boolean isReferenced(IndexDefinition index) {
        if (index.kind() == IndexDefinition.Kind.REFERENCED) return true;
        if (names == null || index.isPrimary() || !index.isUnique()) return false;
        List<Integer> oids = names.catalog().withAncestors(definition, index.oid());
        return names.catalog().referencesToRowsOf(definition).stream()
                .anyMatch(reference -> oids.contains(reference.key().parentIndexOid()));
    }

    /// Whether a `ctid` changes with its row.
    boolean hasVersionedTids() {
        if (!sharesAllColumns()) return hasRowVersions();
        return definition.columns().size() != 1
                || definition.primaryKey().isEmpty()
                || definition.isPartition()
                || definition.isPartitioned();
    }

    public boolean hasRowVersions() {
        return names != null
                && definition.storage().keyspace().transactional()
                && !definition.storage().isKeyValueTable()
                && names.store().isKnownToAllow(Feature.ROW_VERSIONS);
    }

    /// A parent by inheritance lacks columns of its children, so the two could not agree on a hash
    /// of a row's values.
    boolean sharesAllColumns() {
        return definition.isPartition()
                || definition.isPartitioned()
                || (definition.traits().parentOids().isEmpty()
                        && (names == null || names.catalog().children(oid()).isEmpty()));
    }
}
