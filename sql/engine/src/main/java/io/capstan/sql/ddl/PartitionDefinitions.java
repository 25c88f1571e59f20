package io.capstan.sql.ddl;

import io.capstan.core.Bytes;
import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.partition.PartitionKeys;
import io.capstan.sql.partition.PartitionMap;
import io.capstan.sql.partition.PartitionText;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.PartitionBound;
import io.capstan.sql.schema.PartitionKey;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.IndexElement;
import io.capstan.sql.syntax.TableClauses;
import io.capstan.sql.type.PartitionHash;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the key of a partitioned table and the bound of a partition as they are written, and
/// gives them their stored form.
record PartitionDefinitions(SchemaEdit edit, TableDefinition table) {
    private static final int MAX_PARTS = 32;

    PartitionKey key(TableClauses.PartitionBy written) {
        if (written.keys().size() > MAX_PARTS)
            throw SqlErrors.of(
                    SqlState.TOO_MANY_COLUMNS,
                    "cannot partition using more than %s columns",
                    MAX_PARTS);
        PartitionKey.Strategy strategy =
                Stream.of(PartitionKey.Strategy.values())
                        .filter(each -> each.name().equalsIgnoreCase(written.strategy()))
                        .findFirst()
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.INVALID_PARAMETER_VALUE,
                                        "unrecognized partitioning strategy \"%s\"",
                                        written.strategy()));
        if (strategy == PartitionKey.Strategy.LIST && written.keys().size() > 1)
            throw invalidObject("cannot use \"list\" partition strategy with more than one column");
        return new PartitionKey(
                strategy, written.keys().stream().map(element -> part(element, strategy)).toList());
    }

    private IndexDefinition.Part part(IndexElement element, PartitionKey.Strategy strategy) {
        if (element.descending() || element.nullsFirst())
            throw new SqlException(SqlState.SYNTAX_ERROR, "a partition key has no order");
        Expr written = element.key().expr();
        String name = element.column();
        if (name != null && table.column(name).isEmpty())
            throw (NewColumns.isSystemColumn(name)
                            ? SqlErrors.of(
                                    SqlState.INVALID_OBJECT_DEFINITION,
                                    "cannot use system column \"%s\" in partition key",
                                    name)
                            : SqlErrors.of(
                                    SqlState.UNDEFINED_COLUMN,
                                    "column \"%s\" named in partition key does not exist",
                                    name))
                    .at(written.position());
        var expressions = new TableExpressions(edit, table);
        Expr collated = Collations.keyOf(element, expressions, Clause.PARTITION_KEY);
        RowExpression bound =
                expressions.scopeOfPresentColumns().value(collated, Clause.PARTITION_KEY);
        StoredExpression stored = expressions.store(bound);
        for (int number : stored.columns())
            if (table.column(number).defaultValue() instanceof ColumnDefault.Generated)
                throw invalidObject("cannot use generated column in partition key")
                        .withDetail(
                                "Column \""
                                        + table.column(number).name()
                                        + "\" is a generated column.")
                        .at(written.position());
        if (!bound.isImmutable())
            throw invalidObject("functions in partition key expression must be marked IMMUTABLE");
        if (stored.columns().isEmpty())
            throw invalidObject("cannot use constant expression as partition key");
        requireFittingType(bound.type(), strategy);

        if (element.operatorClass() != null
                && !element.operatorClass().name().equals(bound.type().name() + "_ops"))
            throw SqlException.unsupported(
                    "operator class \"" + element.operatorClass() + "\" in a partition key");
        return name != null && !(collated instanceof Expr.Collate)
                ? IndexDefinition.Part.ascending(stored.columns().getFirst())
                : IndexDefinition.Part.ascending(0).withKey(0, stored);
    }

    private static void requireFittingType(SqlType type, PartitionKey.Strategy strategy) {
        boolean hashed = strategy == PartitionKey.Strategy.HASH;
        if (!type.isStorable())
            throw SqlErrors.of(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "partition key column has pseudo-type %s",
                    type.displayName());
        if (!type.isComparable())
            throw SqlErrors.of(
                            SqlState.UNDEFINED_OBJECT,
                            "data type %s has no default operator class for access method \"%s\"",
                            type.displayName(),
                            hashed ? "hash" : "btree")
                    .because(SqlException.Reason.NOT_OF_CATALOG);
        if (hashed && !PartitionHash.supports(type))
            throw SqlException.unsupported("hash partitioning by type " + type.displayName());
    }

    /// For a further partition of the table. It must not overlap one that is there.
    PartitionBound bound(TableClauses.Bound written, String partition) {
        PartitionKey.Strategy strategy = Objects.requireNonNull(table.traits().key()).strategy();
        PartitionMap map = edit.context().names().partitions(table);
        PartitionBound bound =
                switch (written) {
                    case TableClauses.Bound.Default _ -> {
                        if (strategy == PartitionKey.Strategy.HASH)
                            throw invalidTable(
                                    "a hash-partitioned table may not have a default partition");
                        yield new PartitionBound.Default();
                    }
                    case TableClauses.Bound.In list when strategy == PartitionKey.Strategy.LIST ->
                            new PartitionBound.In(
                                    list.values().stream()
                                            .map(value ->
                                                    PartitionMap.encode(
                                                            evaluate(value, 0, map),
                                                            map.types().getFirst()))
                                            .distinct()
                                            .toList());
                    case TableClauses.Bound.Range range
                            when strategy == PartitionKey.Strategy.RANGE ->
                            range(range, map, partition);
                    case TableClauses.Bound.Hash hash when strategy == PartitionKey.Strategy.HASH ->
                            hash(hash, map);
                    default ->
                            throw invalidTable(
                                            "invalid bound specification for a "
                                                    + strategy.name().toLowerCase(Locale.ROOT)
                                                    + " partition")
                                    .at(written.position());
                };
        TableDefinition other = map.overlapping(bound).orElse(null);
        if (other == null) return bound;
        throw SqlErrors.of(
                        SqlState.INVALID_OBJECT_DEFINITION,
                        bound instanceof PartitionBound.Default
                                ? "partition \"%s\" conflicts with existing default partition \"%s\""
                                : "partition \"%s\" would overlap partition \"%s\"",
                        partition,
                        other.name())
                .at(written.position());
    }

    private PartitionBound range(
            TableClauses.Bound.Range written, PartitionMap map, String partition) {
        if (written.from().size() != map.types().size())
            throw invalidTable("FROM must specify exactly one value per partitioning column");
        if (written.to().size() != map.types().size())
            throw invalidTable("TO must specify exactly one value per partitioning column");
        var range = new PartitionBound.Range(edge(written.from(), map), edge(written.to(), map));
        if (!map.isEmpty(range)) return range;
        var text =
                new PartitionText(
                        PartitionKeys.bind(table, edit.context().names()),
                        edit.context().functions());
        throw invalidObject("empty range bound specified for partition \"" + partition + "\"")
                .withDetail(
                        SqlErrors.format(
                                "Specified lower bound %s is greater than or equal to upper bound %s.",
                                text.edge(range.from()), text.edge(range.to())))
                .at(written.from().getFirst().position());
    }

    private PartitionBound.Edge edge(List<Expr> written, PartitionMap map) {
        List<Bytes> values = new ArrayList<>();
        String infinity = null;
        for (Expr each : written) {
            String word =
                    each instanceof Expr.ColumnRef column
                                    && column.qualifier().isEmpty()
                                    && column.name().matches("minvalue|maxvalue")
                            ? column.name().toUpperCase(Locale.ROOT)
                            : null;
            if (infinity != null && !infinity.equals(word))
                throw SqlErrors.of(
                                SqlState.DATATYPE_MISMATCH,
                                "every bound following %s must also be %s",
                                infinity,
                                infinity)
                        .at(each.position());
            infinity = word;
            if (word != null) continue;
            Object value = evaluate(each, values.size(), map);
            if (value == null) throw invalidObject("cannot specify NULL in range bound");
            values.add(PartitionMap.encode(value, map.types().get(values.size())));
        }
        return new PartitionBound.Edge(values, "MAXVALUE".equals(infinity));
    }

    private static PartitionBound hash(TableClauses.Bound.Hash written, PartitionMap map) {
        if (written.modulus() <= 0)
            throw invalidTable(
                    "modulus for hash partition must be an integer value greater than zero");
        if (written.remainder() >= written.modulus())
            throw invalidTable("remainder for hash partition must be less than modulus");
        for (TableDefinition other : map.partitions()) {
            int modulus =
                    ((PartitionBound.Hash) Objects.requireNonNull(other.traits().bound()))
                            .modulus();
            if (Math.max(modulus, written.modulus()) % Math.min(modulus, written.modulus()) != 0)
                throw invalidObject(
                                "every hash partition modulus must be a factor of the next larger modulus")
                        .withDetail(
                                SqlErrors.format(
                                        "The new modulus %s is not %s %s, the modulus of existing partition \"%s\".",
                                        written.modulus(),
                                        modulus < written.modulus()
                                                ? "divisible by"
                                                : "a factor of",
                                        modulus,
                                        other.name()));
        }
        return new PartitionBound.Hash(written.modulus(), written.remainder());
    }

    private @Nullable Object evaluate(Expr value, int part, PartitionMap map) {
        Exprs.forEach(
                value,
                each -> {
                    if (each instanceof Expr.ColumnRef)
                        throw new SqlException(
                                        SqlState.FEATURE_NOT_SUPPORTED,
                                        "cannot use column reference in partition bound expression")
                                .at(each.position());
                });
        var expressions = new TableExpressions(edit, table);
        RowExpression bound =
                expressions.assignment(
                        value,
                        TableColumn.of(
                                1, PartitionKeys.texts(table).get(part), map.types().get(part)),
                        Clause.PARTITION_BOUND);
        return bound.evaluate(expressions.start(), new Object[bound.slots().size()]);
    }

    /// Rows with equal values of a unique key must meet in one partition.
    void requireEnforceable(IndexDefinition index) {
        if (index.isExclusion())
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "exclusion constraints are not supported on partitioned tables");
        if (!index.isDeclaredUnique()) return;
        String kind = index.isDeclaredPrimary() ? "PRIMARY KEY" : "UNIQUE";
        for (IndexDefinition.Part part : Objects.requireNonNull(table.traits().key()).parts()) {
            if (part.expression() != null)
                throw SqlErrors.of(
                                SqlState.FEATURE_NOT_SUPPORTED,
                                "unsupported %s constraint with partition key definition",
                                kind)
                        .withDetail(
                                kind
                                        + " constraints cannot be used when partition keys include expressions.");
            if (!index.columns().contains(part.column()))
                throw new SqlException(
                                SqlState.FEATURE_NOT_SUPPORTED,
                                "unique constraint on partitioned table must include all partitioning columns")
                        .withDetail(
                                SqlErrors.format(
                                        "%s constraint on table \"%s\" lacks column \"%s\" which is part of the partition key.",
                                        kind, table.name(), table.column(part.column()).name()));
        }
    }

    private static SqlException invalidObject(String message) {
        return new SqlException(SqlState.INVALID_OBJECT_DEFINITION, message);
    }

    private static SqlException invalidTable(String message) {
        return new SqlException(SqlState.INVALID_TABLE_DEFINITION, message);
    }
}
