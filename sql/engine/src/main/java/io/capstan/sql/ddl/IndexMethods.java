package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.inverted.OperatorClasses;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.IndexMethod;
import io.capstan.sql.schema.OperatorClass;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.IndexElement;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What each index method allows, and the operator class of each part.
record IndexMethods(SchemaEdit edit, IndexMethod method) {
    static IndexMethods of(SchemaEdit edit, Ddl.CreateIndex create) {
        IndexMethod method =
                Stream.of(IndexMethod.values())
                        .filter(known -> known.sqlName().equals(create.method()))
                        .filter(known -> OperatorClasses.isAvailable(known, edit.catalog()))
                        .findFirst()
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.UNDEFINED_OBJECT,
                                        "access method \"%s\" does not exist",
                                        create.method()));
        var methods = new IndexMethods(edit, method);
        if (method != IndexMethod.BTREE) methods.check(create);
        return methods;
    }

    private void check(Ddl.CreateIndex create) {
        if (create.unique()) throw unsupported("unique indexes");
        if (!create.include().isEmpty()
                && method != IndexMethod.GIST
                && method != IndexMethod.SPGIST) throw unsupported("included columns");
        if (create.elements().size() > 1
                && (method == IndexMethod.HASH
                        || method == IndexMethod.SPGIST
                        || method.isApproximate())) throw unsupported("multicolumn indexes");
        for (IndexElement element : create.elements()) {
            if (element.descending()) throw unsupported("ASC/DESC options");
            if (element.nullsFirst()) throw unsupported("NULLS FIRST/LAST options");
        }
    }

    /// After ALTER COLUMN TYPE.
    static TableDefinition afterTypeChange(
            SchemaEdit edit, TableDefinition table, TableColumn column) {
        TableDefinition changed = table;
        for (IndexDefinition index : table.allIndexes()) {
            if (!index.columns().contains(column.number())) continue;
            var methods = new IndexMethods(edit, index.method());
            List<IndexDefinition.Part> parts =
                    index.parts().stream()
                            .map(part ->
                                    part.column() != column.number()
                                            ? part
                                            : part.with(
                                                    methods.operatorClass(
                                                            column.type(),
                                                            part.operatorClass().isDefault()
                                                                    ? null
                                                                    : part.operatorClass().name())))
                            .toList();
            if (!parts.equals(index.parts()))
                changed =
                        changed.with(
                                index.copy(
                                                index.oid(),
                                                index.name(),
                                                index.kind(),
                                                index.constraintOid(),
                                                index.storageId(),
                                                parts,
                                                index.predicate())
                                        .with(index.state()));
        }
        return changed;
    }

    OperatorClass operatorClass(SqlType type, @Nullable String name) {
        if (method == IndexMethod.BTREE) return ordered(type, name);
        OperatorClass found = name == null ? defaultFor(type) : named(type, name);
        if (method.isApproximate()) VectorIndexes.requireDimensions(method, type);
        if (type.category() != 'G' && !KeyEncoding.supports(type))
            throw SqlException.unsupported("an index on type " + type.displayName());
        return found;
    }

    /// A class changes the keys only in a database with a locale. Older clusters have none, cannot
    /// store a class, and do without.
    private OperatorClass ordered(SqlType type, @Nullable String name) {
        String own = OperatorClasses.inputsFor(type).getFirst().replace("any", "") + "_ops";
        OperatorClass found =
                name == null || name.equals(own) ? OperatorClass.ORDERED : named(type, name);
        Indexes.requireIndexable(type);
        return found.isDefault() || edit.allowsNewFormats() ? found : OperatorClass.ORDERED;
    }

    private OperatorClass defaultFor(SqlType type) {
        String input = OperatorClasses.inputsFor(type).getFirst();
        return OperatorClasses.ALL.stream()
                .filter(entry ->
                        (entry.input().equals(input)
                                        || (type.base().isArray() && entry.accepts(type)))
                                && isInstalled(entry))
                .map(OperatorClasses.Entry::operatorClass)
                .filter(candidate -> candidate.method() == method && candidate.isDefault())
                .findFirst()
                .orElseThrow(() ->
                        SqlErrors.of(
                                        SqlState.UNDEFINED_OBJECT,
                                        "data type %s has no default operator class for access method \"%s\"",
                                        type.displayName(),
                                        method.sqlName())
                                .because(SqlException.Reason.NOT_OF_CATALOG)
                                .withHint(
                                        "You must specify an operator class for the index or define a default operator class for the data type."));
    }

    private OperatorClass named(SqlType type, String name) {
        if (name.matches(".*_(bloom|minmax_multi)_ops"))
            throw SqlException.unsupported("operator class \"" + name + '"');
        Optional<OperatorClasses.Entry> entry =
                OperatorClasses.find(method, name).filter(this::isInstalled);
        if (entry.isPresent() && entry.get().accepts(type)) return entry.get().operatorClass();
        boolean ordersAnotherType =
                method == IndexMethod.BTREE
                        && OperatorClasses.find(IndexMethod.HASH, name).isPresent();
        throw entry.isPresent() || ordersAnotherType
                ? OperatorClasses.notAccepted(name, type)
                : SqlErrors.of(
                        SqlState.UNDEFINED_OBJECT,
                        "operator class \"%s\" does not exist for access method \"%s\"",
                        name,
                        method.sqlName());
    }

    private boolean isInstalled(OperatorClasses.Entry entry) {
        return entry.extension().isEmpty()
                || OperatorClasses.extensionOf(entry.operatorClass(), edit.catalog()).isPresent();
    }

    private SqlException unsupported(String what) {
        return SqlErrors.of(
                SqlState.FEATURE_NOT_SUPPORTED,
                "access method \"%s\" does not support %s",
                method.sqlName(),
                what);
    }
}
