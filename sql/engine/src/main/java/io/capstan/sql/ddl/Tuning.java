package io.capstan.sql.ddl;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.IndexMethod;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableTuning;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.TuningDdl;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks and stores the settings that [TableTuning] reads.
record Tuning(SchemaEdit edit) {
    private static final int MAX_STATISTICS_TARGET = 10_000;

    void setPersistence(int oid, Ddl.Persistence persistence) {
        if (persistence == Ddl.Persistence.TEMPORARY && !SchemaDefinition.isTemporary(oid))
            throw new SqlException(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "cannot create temporary relation in non-temporary schema");
        if (persistence != Ddl.Persistence.UNLOGGED) return;
        if (SchemaDefinition.isTemporary(oid))
            throw new SqlException(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "only temporary relations may be created in temporary schemas");
        setLoggedFlag(oid, false);
    }

    void setLogged(RelationDefinition relation, boolean logged) {
        if (SchemaDefinition.isTemporary(relation.oid()))
            throw SqlErrors.of(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "cannot change logged status of table \"%s\" because it is temporary",
                    relation.name());
        if (relation instanceof TableDefinition table) {
            if (table.isPartitioned()) return;
            if (!logged) new PublicationUpkeep(edit).requireUnnamed(table);
            requireFittingKeys(table, logged);
        }
        setLoggedFlag(relation.oid(), logged);
        edit.catalog()
                .sequencesOf(relation.oid())
                .forEach(sequence -> setLoggedFlag(sequence.oid(), logged));
    }

    private void setLoggedFlag(int oid, boolean logged) {
        new Comments(edit)
                .set(ObjectProperty.UNLOGGED, oid, logged ? List.of() : List.of("unlogged"));
    }

    private void requireFittingKeys(TableDefinition table, boolean logged) {
        SqlCatalog catalog = edit.catalog();
        Stream<TableDefinition> others =
                logged
                        ? table.foreignKeys().stream().map(key -> catalog.table(key.parentOid()))
                        : catalog.referencesTo(table.oid()).stream()
                                .map(SqlCatalog.Reference::child);
        for (TableDefinition other : others.toList()) {
            if (other.oid() != table.oid()
                    && (TableTuning.persistence(catalog, other.oid()) == 'p') != logged)
                throw SqlErrors.of(
                        SqlState.INVALID_TABLE_DEFINITION,
                        "could not change table \"%s\" to %s because it references %s table \"%s\"",
                        table.name(),
                        logged ? "logged" : "unlogged",
                        logged ? "unlogged" : "logged",
                        other.name());
        }
    }

    void clusterOn(TableDefinition table, @Nullable String name) {
        if (table.isPartitioned())
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot mark index clustered in partitioned table");
        IndexDefinition index = name == null ? null : index(table, name);
        if (index != null
                && index.method() != IndexMethod.BTREE
                && index.method() != IndexMethod.GIST)
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot cluster on index \"%s\" because access method does not support clustering",
                    index.name());
        if (index != null && index.predicate() != null)
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot cluster on partial index \"%s\"",
                    index.name());
        new Comments(edit)
                .set(
                        ObjectProperty.CLUSTERED_ON,
                        table.oid(),
                        index == null ? List.of() : List.of(Integer.toString(index.oid())));
    }

    /// Rows always lie in the order of the primary key, so this only notes the index.
    void cluster(TuningDdl.Cluster cluster) {
        if (cluster.table() == null) return;
        TableDefinition table = edit.requireStored(cluster.table());
        edit.requireRightToChange(table);
        if (cluster.index() == null
                && ObjectProperty.CLUSTERED_ON.of(edit.catalog(), table.oid()).isEmpty())
            throw SqlErrors.of(
                    SqlState.UNDEFINED_OBJECT,
                    "there is no previously clustered index for table \"%s\"",
                    table.name());
        if (cluster.index() == null) return;
        var _ = index(table, cluster.index());
        if (!table.isPartitioned()) clusterOn(table, cluster.index());
    }

    void setReplicaIdentity(TableDefinition table, AlterAction.ReplicaIdentity identity) {
        List<String> words = new ArrayList<>();
        if (identity.kind() != 'd') words.add(String.valueOf(identity.kind()));
        if (identity.index() != null)
            words.add(Integer.toString(identifying(table, index(table, identity.index())).oid()));
        new Comments(edit).set(ObjectProperty.REPLICA_IDENTITY, table.oid(), words);
    }

    private static IndexDefinition identifying(TableDefinition table, IndexDefinition index) {
        String problem =
                !index.isDeclaredUnique()
                        ? "non-unique"
                        : index.isDeferrable()
                                ? "non-immediate"
                                : index.columns().contains(0)
                                        ? "expression"
                                        : index.predicate() != null ? "partial" : null;
        if (problem != null)
            throw SqlErrors.of(
                    index.isDeclaredUnique()
                            ? SqlState.FEATURE_NOT_SUPPORTED
                            : SqlState.WRONG_OBJECT_TYPE,
                    "cannot use %s index \"%s\" as replica identity",
                    problem,
                    index.name());
        for (int number : index.columns())
            if (!table.column(number).notNull())
                throw SqlErrors.of(
                        SqlState.WRONG_OBJECT_TYPE,
                        "index \"%s\" cannot be used as replica identity because column \"%s\" is nullable",
                        index.name(),
                        table.column(number).name());
        return index;
    }

    private IndexDefinition index(TableDefinition table, String name) {
        SqlCatalog.TableIndex found =
                edit.catalog()
                        .index(table.schemaOid(), name)
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.UNDEFINED_OBJECT,
                                        "index \"%s\" for table \"%s\" does not exist",
                                        name,
                                        table.name()));
        if (found.table().oid() == table.oid()) return found.index();
        throw SqlErrors.of(
                SqlState.WRONG_OBJECT_TYPE,
                "\"%s\" is not an index for table \"%s\"",
                name,
                table.name());
    }

    void tune(TableDefinition table, AlterAction.TuneColumn tuning) {
        TableColumn column = SchemaEdit.requireColumn(table, tuning.column());
        String value =
                switch (tuning.setting()) {
                    case "statistics" -> statisticsTarget(Long.parseLong(tuning.value()));
                    case "storage" -> storage(column, tuning.value());
                    default -> compression(column, tuning.value());
                };
        set(table.oid(), column.number(), tuning.setting(), value);
    }

    @Nullable String statisticsTarget(long target) {
        if (target < -1)
            throw SqlErrors.of(
                    SqlState.INVALID_PARAMETER_VALUE, "statistics target %s is too low", target);
        if (target > MAX_STATISTICS_TARGET)
            edit.notice(
                    Notice.warning(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "lowering statistics target to " + MAX_STATISTICS_TARGET));
        return target == -1 ? null : Long.toString(Math.min(target, MAX_STATISTICS_TARGET));
    }

    private static String storage(TableColumn column, String mode) {
        if (!mode.matches("plain|external|extended|main"))
            throw SqlErrors.of(
                    SqlState.INVALID_PARAMETER_VALUE, "invalid storage type \"%s\"", mode);
        if (!mode.equals("plain") && column.type().length() > 0)
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "column data type %s can only have storage PLAIN",
                    column.type().displayName());
        return mode.equals("extended") ? "x" : mode.substring(0, 1);
    }

    private static @Nullable String compression(TableColumn column, String method) {
        if (method.equals("default")) return null;
        if (column.type().length() > 0)
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "column data type %s does not support compression",
                    column.type().displayName());
        if (!method.matches("pglz|lz4"))
            throw SqlErrors.of(
                    SqlState.INVALID_PARAMETER_VALUE, "invalid compression method \"%s\"", method);
        return method.substring(0, 1);
    }

    void setOptions(TableDefinition table, AlterAction.ColumnOptions change) {
        int column = SchemaEdit.requireColumn(table, change.column()).number();
        for (Option option : change.options()) {
            if (!change.reset())
                StorageOption.checkForColumn(
                        option.name(), Objects.requireNonNullElse(option.value(), "true"));
            if (option.name().startsWith("n_distinct"))
                set(table.oid(), column, option.name(), change.reset() ? null : option.value());
        }
    }

    /// Null removes the setting.
    void set(int tableOid, int column, String name, @Nullable String value) {
        String start = column + " " + name + "=";
        List<String> words =
                new ArrayList<>(ObjectProperty.COLUMN_TUNING.of(edit.catalog(), tableOid));
        words.removeIf(word -> word.startsWith(start));
        if (value != null) words.add(start + value);
        new Comments(edit).set(ObjectProperty.COLUMN_TUNING, tableOid, words);
    }
}
