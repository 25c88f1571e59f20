package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a statement names an existing object: `FUNCTION f(int)`, `TRIGGER t ON people`.
///
/// @param arguments the types of a routine's input arguments; null if there is no list
/// @param relation the one after ON
public record ObjectName(
        SchemaObjectKind kind,
        QualifiedName name,
        @Nullable List<TypeName> arguments,
        @Nullable QualifiedName relation) {
    public static ObjectName of(SchemaObjectKind kind, QualifiedName name) {
        return new ObjectName(kind, name, null, null);
    }
}
