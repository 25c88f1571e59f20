package io.capstan.sql.binder;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.RoutineDdl;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.type.SqlType;
import java.util.function.Consumer;

/// Finds the types in the signature of a routine. They may be polymorphic, and have no modifiers.
public final class RoutineTypes {
    private RoutineTypes() {}

    public static DeclaredType resolve(TypeName type, Namespace names) {
        String schema = type.name().schema();
        if (!type.array() && (schema == null || schema.equals("pg_catalog"))) {
            for (DeclaredType.Polymorphic polymorphic : DeclaredType.Polymorphic.values())
                if (polymorphic.sqlName().equals(type.name().name())) return polymorphic;
        }
        return new DeclaredType.Concrete(TypeResolver.resolve(type, names).withoutTypmod());
    }

    public static DeclaredType resolve(
            RoutineDdl.TypeReference reference, Namespace names, Consumer<Notice> notices) {
        return switch (reference) {
            case RoutineDdl.NamedType(TypeName type) -> resolve(type, names);
            case RoutineDdl.ColumnType(QualifiedName table, String column) -> {
                Relation relation =
                        names.relation(table.schema(), table.name())
                                .orElseThrow(() ->
                                        SqlErrors.of(
                                                SqlState.UNDEFINED_TABLE,
                                                "relation \"%s\" does not exist",
                                                table));
                SqlType type =
                        relation.columns().stream()
                                .filter(each -> each.name().equals(column))
                                .findFirst()
                                .orElseThrow(() ->
                                        SqlErrors.of(
                                                SqlState.UNDEFINED_COLUMN,
                                                "column \"%s\" of relation \"%s\" does not exist",
                                                column,
                                                table.name()))
                                .type();
                notices.accept(
                        Notice.of(
                                "type reference "
                                        + table
                                        + "."
                                        + column
                                        + "%TYPE converted to "
                                        + type.displayName()));
                yield new DeclaredType.Concrete(type.withoutTypmod());
            }
        };
    }
}
