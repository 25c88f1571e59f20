package io.capstan.sql.schema;

import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// A catalog entry of any other kind than a schema, relation or comment: a type, a routine, a
/// trigger, or a fact about another object. A kind is an immutable record with value equality, and
/// one line in [SchemaObjectCodec]. It then gets DROP, RENAME, SET SCHEMA, COMMENT and `pg_depend`.
///
/// Invariants
/// 1. Its schema, its parent and all its dependencies exist. DROP removes it with them, or fails.
/// 2. None is stored below cluster version 12.
public non-sealed interface SchemaObject extends CatalogEntry {
    /// An object, or one column of a relation, that must exist for as long as the dependent does.
    ///
    /// @param column 0 for the whole object
    record Dependency(int oid, int column, Strength strength) {
        public static Dependency on(int oid) {
            return new Dependency(oid, 0, Strength.NORMAL);
        }

        public static Dependency onColumn(int relationOid, int column) {
            return new Dependency(relationOid, column, Strength.NORMAL);
        }

        /// On the type and on its collation.
        public static Stream<Dependency> onAll(SqlType type) {
            return Stream.concat(
                    Stream.of(on(type)),
                    Stream.ofNullable(type.collation()).map(collation -> on(collation.oid())));
        }

        /// Dependencies on built-in types are harmless, and nothing shows them.
        public static Dependency on(SqlType type) {
            return on(
                    type.relationOid() != 0 && type.domain() == null
                            ? type.relationOid()
                            : type.oid());
        }
    }

    /// What happens to the dependent when the other object is dropped.
    enum Strength {
        /// It goes only with CASCADE.
        NORMAL,
        /// It goes silently.
        AUTOMATIC,
        /// It goes silently, and cannot be dropped by itself.
        INTERNAL
    }

    /// What CASCADE takes from an object that itself stays.
    ///
    /// @param description as in `column b of composite type pair`
    record Loss(String description, SchemaObject rest) {}

    SchemaObjectKind kind();

    /// The number that [SchemaObjectCodec] knows it by.
    int tag();

    /// Writes all fields but the oid.
    void write(WireWriter out);

    /// 0 if it has no schema of its own, as a trigger.
    default int schemaOid() {
        return 0;
    }

    default String name() {
        return "";
    }

    /// The object that it is part of, and silently goes with; 0 if there is none. That may be any
    /// entry, an index or a constraint.
    default int parentOid() {
        return 0;
    }

    /// The column of the parent that it goes with; 0 for the whole parent.
    default int parentColumn() {
        return 0;
    }

    /// Without the schema and the parent.
    default List<Dependency> dependencies() {
        return List.of();
    }

    /// The oids of its parts, on which others may depend or comment: an array type, constraints.
    default List<Integer> partOids() {
        return List.of();
    }

    /// The types that tell a routine from others of its name.
    default List<SqlType> identityArguments() {
        return List.of();
    }

    /// The object with each [SqlType] in it replaced. A kind that stores types must implement it,
    /// because a user's type is read as a bare oid; see [CatalogTypes].
    default SchemaObject mapTypes(UnaryOperator<SqlType> link) {
        return this;
    }

    /// Whether a change of it gives its parent table a new version, so that open writers fail.
    default boolean concernsWriters() {
        return kind().naming() == SchemaObjectKind.Naming.ON_RELATION;
    }

    /// Empty if the whole object goes with that dependency.
    default Optional<Loss> without(Dependency dropped) {
        return Optional.empty();
    }

    default SchemaObject renamed(int newSchemaOid, String newName) {
        throw SqlException.unsupported("renaming or moving a " + kind().noun());
    }
}
