package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.CHAR;
import static io.capstan.sql.type.SqlType.INT2;
import static io.capstan.sql.type.SqlType.INT2VECTOR;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.OIDVECTOR;
import static io.capstan.sql.type.SqlType.PG_NODE_TREE;

import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.Inheritance;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableTuning;
import io.capstan.sql.system.RelationInfo.Index;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The tables of `pg_catalog` about indexes and constraints.
final class ConstraintTables {
    private static final int DESCENDING = 1;
    private static final int NULLS_FIRST = 2;

    private ConstraintTables() {}

    static List<SystemTable<?>> all() {
        return List.of(pgIndex(), pgConstraint());
    }

    private static SystemTable<?> pgIndex() {
        return inPgCatalog("pg_index", 2610, CatalogObjects::indexes)
                .column("indexrelid", OID, Index::oid)
                .column("indrelid", OID, row -> row.table().oid())
                .column("indnatts", INT2, row -> row.allParts().size())
                .column("indnkeyatts", INT2, row -> row.definition().parts().size())
                .column("indisunique", BOOL, row -> row.definition().isDeclaredUnique())
                .column("indnullsnotdistinct", BOOL, row -> !row.definition().nullsDistinct())
                .column("indisprimary", BOOL, row -> row.definition().isDeclaredPrimary())
                .column("indisexclusion", BOOL, row -> row.definition().isExclusion())
                .column("indimmediate", BOOL, row -> !row.definition().isDeferrable())
                .lookup(
                        "indisclustered",
                        BOOL,
                        (objects, row) ->
                                TableTuning.isClusteredOn(
                                        objects.catalog(), row.table().oid(), row.oid()))
                .lookup(
                        "indisvalid",
                        BOOL,
                        (objects, row) ->
                                objects.catalog()
                                        .isComplete(row.table().definition(), row.definition()))
                .flags(false, "indcheckxmin")
                .column("indisready", BOOL, row -> row.definition().isMaintained())
                .column("indislive", BOOL, row -> row.definition().isMaintained())
                .lookup(
                        "indisreplident",
                        BOOL,
                        (objects, row) ->
                                TableTuning.isReplicaIdentity(
                                        objects.catalog(), row.table().oid(), row.oid()))
                .column(
                        "indkey",
                        INT2VECTOR,
                        row -> row.allParts().stream().map(IndexDefinition.Part::column).toList())
                .lookup(
                        "indcollation",
                        OIDVECTOR,
                        (objects, row) -> ofKeyTypes(objects, row, TypeProperties::collation))
                .lookup(
                        "indclass",
                        OIDVECTOR,
                        (objects, row) ->
                                IndexClasses.oids(
                                        row.definition(),
                                        ofKeyTypes(objects, row, TypeProperties::operatorClass)))
                .column("indoption", INT2VECTOR, ConstraintTables::orderFlags)
                .column("indexprs", PG_NODE_TREE, ConstraintTables::keyExpressions)
                .column("indpred", PG_NODE_TREE, ConstraintTables::predicate)
                .build();
    }

    private static SystemTable<?> pgConstraint() {
        return inPgCatalog("pg_constraint", Oids.PG_CONSTRAINT, CatalogObjects::constraints)
                .column("oid", OID, ConstraintInfo::oid)
                .column("conname", NAME, ConstraintInfo::name)
                .column("connamespace", OID, row -> row.schema().oid())
                .column(
                        "contype",
                        CHAR,
                        row ->
                                row.keyword().equals("EXCLUDE")
                                        ? 'x'
                                        : Character.toLowerCase(row.keyword().charAt(0)))
                .column("condeferrable", BOOL, ConstraintInfo::deferrable)
                .column("condeferred", BOOL, ConstraintInfo::initiallyDeferred)
                .column("convalidated", BOOL, ConstraintInfo::validated)
                .column("conrelid", OID, row -> row.table().oid())
                .constant("contypid", OID, 0)
                .column("conindid", OID, ConstraintTables::indexOid)
                .lookup("conparentid", OID, PartitionTables::parentOf)
                .column(
                        "confrelid",
                        OID,
                        row -> row.foreignKey().map(ForeignKey::parentOid).orElse(0))
                .column("confupdtype", CHAR, row -> code(row, key -> actionCode(key.onUpdate())))
                .column("confdeltype", CHAR, row -> code(row, key -> actionCode(key.onDelete())))
                .column("confmatchtype", CHAR, row -> code(row, key -> key.matchFull() ? 'f' : 's'))
                .column(
                        "conislocal",
                        BOOL,
                        row -> row.traits().local() && row.traits().parentOid() == 0)
                .lookup(
                        "coninhcount",
                        INT4,
                        (objects, row) ->
                                Inheritance.ofConstraint(
                                        objects.catalog(), row.table().definition(), row.name()))
                .column(
                        "connoinherit",
                        BOOL,
                        row -> row.condition() == null || row.traits().noInherit())
                .column(
                        "conkey",
                        INT2.array(),
                        row -> row.columns().isEmpty() ? null : row.columns())
                .column(
                        "confkey",
                        INT2.array(),
                        row -> row.foreignKey().map(ForeignKey::parentColumns).orElse(null))
                .nulls(OID.array(), "conpfeqop", "conppeqop", "conffeqop")
                .column(
                        "confdelsetcols",
                        INT2.array(),
                        row ->
                                row.foreignKey()
                                        .map(_ -> row.traits().columns())
                                        .filter(columns -> !columns.isEmpty())
                                        .orElse(null))
                .nulls(OID.array(), "conexclop")
                .column("conbin", PG_NODE_TREE, ConstraintInfo::condition)
                .build();
    }

    private static List<Integer> ofKeyTypes(
            CatalogObjects objects, Index index, Function<SqlType, Integer> property) {
        return PgAttributeRow.of(objects, index)
                .limit(index.definition().parts().size())
                .map(PgAttributeRow::type)
                .map(property)
                .toList();
    }

    private static List<Integer> orderFlags(Index index) {
        return index.definition().parts().stream()
                .map(part ->
                        (part.descending() ? DESCENDING : 0)
                                | (part.nullsFirst() ? NULLS_FIRST : 0))
                .toList();
    }

    private static @Nullable String keyExpressions(Index index) {
        var expressions = new StringJoiner(", ");
        for (IndexDefinition.Part part : index.definition().parts()) {
            if (part.expression() != null) {
                expressions.add(part.expression().sql());
            }
        }
        return expressions.length() == 0 ? null : expressions.toString();
    }

    private static @Nullable String predicate(Index index) {
        StoredExpression predicate = index.definition().predicate();
        return predicate == null ? null : predicate.sql();
    }

    private static int indexOid(ConstraintInfo constraint) {
        return switch (constraint.rule()) {
            case ConstraintInfo.Key(IndexDefinition index) -> index.oid();
            case ConstraintInfo.Reference(ForeignKey key) -> key.parentIndexOid();
            case ConstraintInfo.Check _ -> 0;
        };
    }

    private static char code(
            ConstraintInfo constraint, Function<ForeignKey, Character> ofForeignKey) {
        return constraint.foreignKey().map(ofForeignKey).orElse(' ');
    }

    private static char actionCode(ForeignKey.Action action) {
        return switch (action) {
            case NO_ACTION -> 'a';
            case RESTRICT -> 'r';
            case CASCADE -> 'c';
            case SET_NULL -> 'n';
            case SET_DEFAULT -> 'd';
        };
    }
}
