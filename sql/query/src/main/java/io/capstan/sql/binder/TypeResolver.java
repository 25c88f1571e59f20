package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.type.BuiltInCollation;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeNames;
import io.capstan.sql.type.time.IntervalFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds the type that a statement names.
public final class TypeResolver {

    private TypeResolver() {}

    public static Collation collation(QualifiedName name, Namespace names) {
        boolean mayBeBuiltIn = name.schema() == null || name.schema().equals("pg_catalog");
        return names.collation(name.schema(), name.name())
                .or(() ->
                        mayBeBuiltIn
                                ? BuiltInCollation.find(each -> each.name().equals(name.name()))
                                        .map(BuiltInCollation::collation)
                                        .map(found ->
                                                found.isDefault()
                                                        ? Objects.requireNonNullElse(
                                                                names.functions()
                                                                        .defaultCollation(),
                                                                found)
                                                        : found)
                                : Optional.empty())
                .orElseThrow(() ->
                        SqlErrors.of(
                                        SqlState.UNDEFINED_OBJECT,
                                        "collation \"%s\" for encoding \"UTF8\" does not exist",
                                        name)
                                .at(name.position()));
    }

    public static SqlException notCollatable(SqlType type) {
        return new SqlException(
                SqlState.DATATYPE_MISMATCH,
                "collations are not supported by type " + type.displayName());
    }

    public static SqlType resolve(TypeName type) {
        QualifiedName name = withoutStandardDomain(type.name());
        boolean builtIn = name.schema() == null || name.schema().equals("pg_catalog");
        try {
            return TypeNames.resolve(
                    builtIn ? name.name() : name.toString(), modifiers(type), type.array());
        } catch (SqlException e) {
            throw e.at(type.position());
        }
    }

    /// Also finds the user's types, and the name of a table or view as the type of its rows.
    public static SqlType resolve(TypeName type, Namespace names) {
        return find(type, names).orElseGet(() -> resolve(type));
    }

    /// `pg_current_xact_id()` gives a `bigint` here, and tools compare it with casts to `xid8`.
    static SqlType ofCast(TypeName type, Namespace names) {
        return isMissingBuiltIn(type, "xid8", names) ? SqlType.INT8 : resolve(type, names);
    }

    /// Whether it names this type of PostgreSQL, which only casts know here.
    static boolean isMissingBuiltIn(TypeName type, String builtIn, Namespace names) {
        QualifiedName name = type.name();
        return name.name().equals(builtIn)
                && (name.schema() == null || name.schema().equals("pg_catalog"))
                && type.modifiers().isEmpty()
                && !type.array()
                && find(type, names).isEmpty();
    }

    /// The type of a column, an attribute or a domain.
    public static SqlType resolve(
            TypeName type, @Nullable QualifiedName collation, Namespace names) {
        SqlType plain = resolve(type, names);
        if (collation == null) return names.collated(plain);
        Collation named = collation(collation, names);
        if (!plain.isCollatable()) throw notCollatable(plain).at(collation.position());
        return plain.withCollation(named.explicit()).ofColumn();
    }

    private static Optional<SqlType> find(TypeName type, Namespace names) {
        QualifiedName name = type.name();
        boolean mayBeBuiltIn = name.schema() == null || name.schema().equals("pg_catalog");
        boolean isBuiltIn = mayBeBuiltIn && TypeNames.find(name.name()).isPresent();
        if (isBuiltIn && name.schema() != null) return Optional.empty();
        Optional<SqlType> found =
                isBuiltIn
                        ? names.typeBeforeBuiltIns(name.name())
                        : names.type(name.schema(), name.name());
        return found.map(named -> withModifiers(named, type))
                .map(named -> type.array() ? named.array() : named);
    }

    /// Of the types in the catalog, only vectors take a modifier.
    private static SqlType withModifiers(SqlType named, TypeName written) {
        if (written.modifiers().isEmpty()) return named;
        if (!named.kind().isVector() || named.domain() != null)
            throw SqlErrors.of(
                            SqlState.SYNTAX_ERROR,
                            "type modifier is not allowed for type \"%s\"",
                            written.name())
                    .at(written.position());
        try {
            return TypeNames.withModifiers(named, written.modifiers());
        } catch (SqlException e) {
            throw e.at(written.position());
        }
    }

    private static List<Integer> modifiers(TypeName type) {
        List<Integer> modifiers = new ArrayList<>(type.modifiers());
        if (type.intervalFields() != null) {
            modifiers.addFirst(
                    IntervalFields.valueOf(
                                    type.intervalFields()
                                            .toUpperCase(Locale.ROOT)
                                            .replace(' ', '_'))
                            .mask());
        } else if (type.name().name().equals("interval") && !modifiers.isEmpty()) {
            modifiers.addFirst(IntervalFields.ALL.mask());
        }
        return modifiers;
    }

    /// The views of `information_schema` have the base types of its domains, and so do casts to
    /// them.
    private static QualifiedName withoutStandardDomain(QualifiedName name) {
        if (!"information_schema".equals(name.schema())) return name;
        return switch (name.name()) {
            case "sql_identifier" -> QualifiedName.builtIn("name", name.position());
            case "character_data", "yes_or_no" -> QualifiedName.builtIn("varchar", name.position());
            case "cardinal_number" -> QualifiedName.builtIn("int4", name.position());
            case "time_stamp" -> QualifiedName.builtIn("timestamptz", name.position());
            default -> name;
        };
    }
}
