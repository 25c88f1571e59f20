package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements about collations that other objects do not have.
public sealed interface CollationDdl extends Ddl.Open {
    /// CREATE COLLATION, with options or FROM another one.
    record CreateCollation(
            QualifiedName name,
            boolean ifNotExists,
            List<Option> options,
            @Nullable QualifiedName from)
            implements CollationDdl {
        @Override
        public String command() {
            return "CREATE COLLATION";
        }

        @Override
        public QualifiedName created() {
            return name;
        }
    }

    /// `ALTER COLLATION name REFRESH VERSION`.
    record RefreshVersion(QualifiedName name) implements CollationDdl {
        @Override
        public String command() {
            return "ALTER COLLATION";
        }
    }
}
