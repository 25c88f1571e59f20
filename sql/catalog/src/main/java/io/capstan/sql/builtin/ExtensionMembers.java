package io.capstan.sql.builtin;

import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.extension.HstoreFunctions;
import io.capstan.sql.function.extension.LtreeFunctions;
import io.capstan.sql.schema.Extension;
import io.capstan.sql.schema.ExtensionType;
import io.capstan.sql.schema.InstalledExtension;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The functions and operators that a database has only while their extension is installed.
/// Elsewhere names such as `index` and `slice` stay free, and no operator becomes ambiguous.
public final class ExtensionMembers {
    private static final FunctionCatalog HSTORE =
            withComparisons(List.of("hstore")).with(HstoreFunctions::register);
    private static final FunctionCatalog LTREE =
            withComparisons(List.of("ltree")).with(LtreeFunctions::register);

    private ExtensionMembers() {}

    static FunctionCatalog withComparisons(List<String> types) {
        return FunctionCatalog.EMPTY.with(registry -> {
            Comparisons.register(registry, types);
            BuiltIns.declareReplayable(registry);
        });
    }

    public static FunctionCatalog addedTo(FunctionCatalog builtIns, SqlCatalog catalog) {
        List<FunctionDefinition> members = new ArrayList<>();
        for (InstalledExtension extension : catalog.objects(InstalledExtension.class)) {
            if (extension.name().equals(Extension.HSTORE.sqlName()))
                members.addAll(linked(HSTORE, extension, catalog));
            if (extension.name().equals(Extension.LTREE.sqlName()))
                members.addAll(linked(LTREE, extension, catalog));
            if (extension.name().equals(Extension.VECTOR.sqlName()))
                members.addAll(linked(VectorMembers.CATALOG, extension, catalog));
        }
        return members.isEmpty() ? builtIns : builtIns.withOperators(members, false);
    }

    /// While an extension is being created or dropped, its schema and types may be absent.
    private static List<FunctionDefinition> linked(
            FunctionCatalog functions, InstalledExtension extension, SqlCatalog catalog) {
        String schema =
                catalog.object(SchemaDefinition.class, extension.schemaOid())
                        .map(SchemaDefinition::name)
                        .orElse("");
        var owner = new FunctionDefinition.Owner(extension.oid(), extension.schemaOid(), schema);
        Map<SqlType, SqlType> types = new LinkedHashMap<>();
        for (ExtensionType member : catalog.objects(ExtensionType.class)) {
            SqlType type = catalog.types().of(member);
            types.put(SqlType.of(type.kind()), type);
            types.put(SqlType.of(type.kind()).array(), type.array());
        }
        return functions.definitions().stream()
                .map(each -> each.ownedBy(owner, type -> types.getOrDefault(type, type)))
                .toList();
    }
}
