package io.capstan.sql.access;

import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.Signature;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The privileges on built-in functions. Their oids change between releases, so the first GRANT or
/// REVOKE on one gives it an entry with its signature, which stands for it in the catalog.
public final class BuiltInFunctions {
    private static final ObjectProperty PROPERTY = ObjectProperty.BUILT_IN_FUNCTION;

    private BuiltInFunctions() {}

    public static boolean haveEntries(SqlCatalog catalog) {
        return !PROPERTY.entries(catalog, 0).isEmpty();
    }

    /// Empty while everybody may call it.
    public static Optional<CatalogEntry> entry(SqlCatalog catalog, Signature function) {
        for (ObjectComment entry : PROPERTY.entries(catalog, 0))
            if (entry.text().startsWith(function.name())
                    && entry.equals(newEntry(entry.oid(), function))) return Optional.of(entry);
        return Optional.empty();
    }

    public static ObjectComment newEntry(int oid, Signature function) {
        return PROPERTY.entry(
                oid,
                0,
                Stream.concat(
                                Stream.of(function.name()),
                                function.parameters().stream().map(part -> typeName(part.type())))
                        .toList());
    }

    /// Whether a call may have exactly these types.
    public static boolean takes(Signature function, List<DeclaredType> types) {
        return types.size() >= function.requiredCount()
                && function.parameters().stream()
                        .limit(types.size())
                        .map(part -> typeName(part.type()))
                        .toList()
                        .equals(types.stream().map(BuiltInFunctions::typeName).toList());
    }

    /// The name of the function for which the entry stands, if it does.
    public static Optional<String> nameIn(ObjectComment entry) {
        return PROPERTY.isIn(entry) ? entry.text().lines().findFirst() : Optional.empty();
    }

    private static String typeName(DeclaredType declared) {
        return switch (declared) {
            case DeclaredType.Concrete(SqlType type) -> type.name();
            case DeclaredType.Polymorphic pseudo -> pseudo.name();
        };
    }
}
