package io.capstan.sql.binder;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.search.SearchObjects;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeKind;
import java.util.Optional;

/// Literals of `regconfig` and `regdictionary`. They are spelled in one way, so that a stored
/// expression means the same under every search path, and a query finds the index on it.
record SearchLiterals(Namespace namespace, TypeUses uses) {
    static boolean serves(SqlType type) {
        return !type.isArray()
                && (type.kind() == TypeKind.REGCONFIG || type.kind() == TypeKind.REGDICTIONARY);
    }

    /// Throws if there is no such object.
    String canonical(String text, SqlType type) {
        Optional<Namespace.NamedObject> own =
                text.matches("\\d+|-")
                        ? Optional.empty()
                        : ownObject(Parser.parseQualifiedName(text), type.kind());
        if (own.isEmpty())
            return TextFormat.format(
                    type,
                    TextFormat.parse(type, text, namespace.typeContext()),
                    namespace.typeContext());
        uses.noteNamedObject(own.get().oid());
        return Identifiers.quote(own.get().schema()) + "." + Identifiers.quote(own.get().name());
    }

    private Optional<Namespace.NamedObject> ownObject(QualifiedName name, TypeKind kind) {
        boolean isBuiltIn =
                name.schema() == null
                        && SearchObjects.builtIns(kind).stream()
                                .anyMatch(builtIn -> builtIn.name().equals(name.name()));
        return isBuiltIn
                ? Optional.empty()
                : namespace.searchObject(kind, name.schema(), name.name());
    }
}
