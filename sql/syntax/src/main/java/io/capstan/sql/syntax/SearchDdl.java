package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE and ALTER of the configurations and dictionaries of text search.
public sealed interface SearchDdl extends Ddl.Open {
    /// An option in parentheses. `value` is a name unless it is a string or a number; both are null
    /// if only the option is named.
    record Parameter(
            String name,
            @Nullable QualifiedName reference,
            @Nullable String text,
            boolean isNumber) {}

    /// `CREATE TEXT SEARCH ... name (parameters)`.
    record Create(SchemaObjectKind kind, QualifiedName name, List<Parameter> parameters)
            implements SearchDdl {
        @Override
        public String command() {
            return "CREATE " + kind.keywords();
        }

        @Override
        public QualifiedName created() {
            return name;
        }
    }

    /// `ALTER TEXT SEARCH DICTIONARY name (parameters)`.
    record AlterDictionary(ObjectName name, List<Parameter> parameters) implements SearchDdl {
        @Override
        public String command() {
            return "ALTER TEXT SEARCH DICTIONARY";
        }
    }

    /// `ALTER TEXT SEARCH CONFIGURATION name ... MAPPING`. REPLACE has the old and the new
    /// dictionary, and no tokens if it is for all.
    record AlterMapping(
            ObjectName name, Action action, List<String> tokens, List<QualifiedName> dictionaries)
            implements SearchDdl {
        @Override
        public String command() {
            return "ALTER TEXT SEARCH CONFIGURATION";
        }
    }

    /// What happens to a mapping.
    enum Action {
        ADD,
        SET,
        REPLACE,
        DROP,
        DROP_IF_EXISTS
    }
}
