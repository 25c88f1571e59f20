package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE PUBLICATION, and the forms of ALTER PUBLICATION that no other kind of object has.
public sealed interface PublicationDdl extends Ddl.Open {
    @Override
    default String command() {
        return this instanceof Create ? "CREATE PUBLICATION" : "ALTER PUBLICATION";
    }

    /// CREATE PUBLICATION.
    record Create(String name, boolean isForAllTables, Members members, List<Option> options)
            implements PublicationDdl {}

    /// `ALTER PUBLICATION name SET (options)`.
    record SetOptions(ObjectName name, List<Option> options) implements PublicationDdl {}

    /// `ALTER PUBLICATION name ADD | SET | DROP members`.
    record ChangeMembers(ObjectName name, Change change, Members members)
            implements PublicationDdl {}

    /// What a statement does with the members that it names.
    enum Change {
        ADD,
        SET,
        DROP
    }

    /// The tables and schemas that a statement names. An empty name stands for CURRENT_SCHEMA.
    record Members(List<Table> tables, List<String> schemas) {
        public static final Members NONE = new Members(List.of(), List.of());
    }

    /// `name [(columns)] [WHERE (filter)]`.
    record Table(QualifiedName name, List<String> columns, @Nullable Expr filter) {}
}
