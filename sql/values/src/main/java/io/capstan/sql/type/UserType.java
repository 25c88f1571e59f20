package io.capstan.sql.type;

import org.jspecify.annotations.Nullable;

/// What a [SqlType] knows of a type that the catalog defines.
///
/// Two of them are equal if their oids are. So a new name or a new label changes neither the tables
/// that use the type nor the result type of a prepared statement.
public sealed interface UserType permits EnumType, CompositeType, DomainType, UserType.Opaque {
    /// The oids and the name of a type.
    ///
    /// @param schema quoted if SQL needs that
    record Identity(int oid, int arrayOid, String schema, String name, String quotedName) {
        /// For stored text, which must mean the same with every search path.
        String qualifiedName() {
            return schema + "." + quotedName;
        }

        /// For messages, which do not know the search path.
        String displayName() {
            return schema.equals("public") || schema.startsWith("pg_")
                    ? quotedName
                    : schema + "." + quotedName;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Identity identity && identity.oid == oid;
        }

        @Override
        public int hashCode() {
            return oid;
        }
    }

    /// A type that its [TypeKind] describes completely: that of an extension, or one of which only
    /// the oid is known yet.
    record Opaque(Identity identity) implements UserType {}

    Identity identity();
}
