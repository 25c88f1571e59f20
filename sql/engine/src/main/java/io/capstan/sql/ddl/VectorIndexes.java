package io.capstan.sql.ddl;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.nearest.Metric;
import io.capstan.sql.nearest.VectorIndex;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.IndexMethod;
import io.capstan.sql.schema.OperatorClass;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.VectorCentres;
import io.capstan.sql.table.transaction.OutgrownIndexes;
import io.capstan.sql.table.write.CentreChoice;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.List;

/// What schema statements do for `hnsw` and `ivfflat` indexes beyond what they do for all.
record VectorIndexes(SchemaEdit edit) {
    /// pgvector's limits, so that a schema can move back.
    private static final int MAX_VECTOR_DIMENSIONS = 2000;

    private static final int MAX_HALFVEC_DIMENSIONS = 4000;
    private static final int MAX_BITS = 64_000;

    static void requireDimensions(IndexMethod method, SqlType declared) {
        SqlType type = declared.base();
        if (type.kind() == TypeKind.SPARSEVEC) return;
        if (type.typmod() == SqlType.NO_TYPMOD)
            throw new SqlException(
                            SqlState.INVALID_PARAMETER_VALUE, "column does not have dimensions")
                    .withHint("Declare them, as in vector(384), or index a cast to such a type.");
        int most =
                type.kind() == TypeKind.VECTOR
                        ? MAX_VECTOR_DIMENSIONS
                        : type.kind() == TypeKind.HALFVEC ? MAX_HALFVEC_DIMENSIONS : MAX_BITS;
        if (type.typmod() > most)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "column cannot have more than %s dimensions for %s index",
                    most,
                    method.sqlName());
    }

    void noteIfExact(TableDefinition table, IndexDefinition index) {
        OperatorClass operatorClass = index.parts().getFirst().operatorClass();
        if (VectorIndex.suits(table) && Metric.of(operatorClass).isPresent()) return;
        String cause =
                VectorIndex.suits(table) ? operatorClass.name() : "an available or hashed table";
        edit.notice(
                Notice.of(
                        SqlErrors.format(
                                "index \"%s\" will not be used: searches with %s stay exact, and read every row",
                                index.name(), cause)));
    }

    /// Must come before the first entry is written to one of these storage ids.
    void chooseCentres(TableDefinition table, List<Integer> storageIds) {
        List<Integer> chosen =
                table.indexes().stream()
                        .filter(index -> index.method().isApproximate())
                        .map(IndexDefinition::storageId)
                        .filter(storageIds::contains)
                        .toList();
        if (chosen.isEmpty() || table.storage().isTemporary()) return;
        edit.asOwnerOf(
                table,
                () ->
                        edit.context()
                                .progress()
                                .show(
                                        "CREATE INDEX",
                                        table.oid(),
                                        0,
                                        () ->
                                                new CentreChoice(edit.context(), table)
                                                        .choose(chosen))
                                .forEach(edit::putUnchecked));
    }

    /// A statement that changes a table ends the node's own rebuild of its indexes. Otherwise it
    /// could make the spare index valid, or leave it without its original.
    void dropSpares() {
        for (TableDefinition old : edit.changes().earlier(TableDefinition.class))
            for (IndexDefinition index : old.indexes())
                if (OutgrownIndexes.isSpare(index))
                    edit.catalog()
                            .object(TableDefinition.class, old.oid())
                            .ifPresent(now -> edit.put(now.without(index.oid())));
    }

    void removeUnusedCentres(TableDefinition table) {
        for (VectorCentres centres : edit.catalog().childrenOf(VectorCentres.class, table.oid()))
            if (!table.storageIds().contains(centres.oid())) edit.remove(centres.oid());
    }
}
