package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeNames;
import io.capstan.sql.type.time.IntervalFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds the type that a statement names.
public final class TypeResolver {
    private static final List<String> BYTE_ORDER_COLLATIONS =
            List.of("default", "C", "POSIX", "ucs_basic");

    private TypeResolver() {}

    /// Text is always ordered by its bytes, so any other collation is refused.
    public static void checkCollation(QualifiedName collation) {
        if (!BYTE_ORDER_COLLATIONS.contains(collation.name())) {
            throw SqlException.unsupported("collation \"" + collation + "\"")
                    .at(collation.position());
        }
    }

    public static SqlType resolve(TypeName type) {
        QualifiedName name = type.name();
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

    /// The type of a column, an attribute or a domain.
    public static SqlType resolve(
            TypeName type, @Nullable QualifiedName collation, Namespace names) {
        if (collation != null) checkCollation(collation);
        return resolve(type, names);
    }

    private static Optional<SqlType> find(TypeName type, Namespace names) {
        QualifiedName name = type.name();
        boolean mayBeBuiltIn = name.schema() == null || name.schema().equals("pg_catalog");
        if (mayBeBuiltIn && TypeNames.find(name.name()).isPresent()) return Optional.empty();
        Optional<SqlType> found = names.type(name.schema(), name.name());
        if (found.isPresent() && !type.modifiers().isEmpty())
            throw SqlErrors.of(
                            SqlState.SYNTAX_ERROR,
                            "type modifier is not allowed for type \"%s\"",
                            name)
                    .at(type.position());
        return found.map(named -> type.array() ? named.array() : named);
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
}
