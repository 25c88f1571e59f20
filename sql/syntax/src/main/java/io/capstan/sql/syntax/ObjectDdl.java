package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that work alike for every [SchemaObjectKind].
public sealed interface ObjectDdl extends Ddl.Open {
    /// DROP.
    record DropObjects(List<ObjectName> names, boolean ifExists, boolean cascade)
            implements ObjectDdl {
        @Override
        public String command() {
            return "DROP " + names.getFirst().kind().keywords();
        }
    }

    /// `ALTER kind name RENAME TO newName`.
    record RenameObject(ObjectName name, String newName) implements ObjectDdl {
        @Override
        public String command() {
            return "ALTER " + name.kind().keywords();
        }
    }

    /// `ALTER kind name SET SCHEMA schema`.
    record MoveObject(ObjectName name, String schema) implements ObjectDdl {
        @Override
        public String command() {
            return "ALTER " + name.kind().keywords();
        }
    }

    /// The same for a table, view or sequence.
    record MoveRelation(Ddl.ObjectKind kind, QualifiedName name, boolean ifExists, String schema)
            implements ObjectDdl {
        @Override
        public String command() {
            return "ALTER " + kind;
        }
    }

    /// COMMENT ON; a null text removes the comment.
    record CommentOnObject(ObjectName name, @Nullable String text) implements ObjectDdl {
        @Override
        public String command() {
            return "COMMENT";
        }
    }

    /// CREATE EXTENSION.
    record CreateExtension(
            String name, boolean ifNotExists, @Nullable String schema, @Nullable String version)
            implements ObjectDdl {
        @Override
        public String command() {
            return "CREATE EXTENSION";
        }
    }
}
