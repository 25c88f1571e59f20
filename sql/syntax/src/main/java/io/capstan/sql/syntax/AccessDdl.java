package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements about the owners and privileges of objects.
public sealed interface AccessDdl extends Ddl.Open {
    /// A privilege in lower case, or `all`; with the columns that it is limited to, if any.
    record Named(String word, List<String> columns) {}

    /// What GRANT and REVOKE say besides their objects. A REVOKE with `grantOption` takes only
    /// that.
    record Change(
            boolean grants,
            List<Named> privileges,
            List<RoleName> grantees,
            boolean grantOption,
            boolean cascade) {
        public String command() {
            return grants ? "GRANT" : "REVOKE";
        }
    }

    /// What follows ON.
    sealed interface Target {}

    /// Tables, sequences, schemas, databases or languages.
    record ByName(PrivilegeClass kind, List<QualifiedName> names) implements Target {}

    /// Routines or types.
    record OfObjects(List<ObjectName> names) implements Target {}

    /// `ALL plural IN SCHEMA schemas`.
    record AllIn(String plural, List<String> schemas) implements Target {}

    /// GRANT or REVOKE.
    record ChangePrivileges(Change change, Target target, @Nullable RoleName grantedBy)
            implements AccessDdl {
        @Override
        public String command() {
            return change.command();
        }
    }

    /// ALTER DEFAULT PRIVILEGES.
    record ChangeDefaults(
            List<RoleName> roles, List<String> schemas, PrivilegeClass kind, Change change)
            implements AccessDdl {
        @Override
        public String command() {
            return "ALTER DEFAULT PRIVILEGES";
        }
    }

    /// OWNER TO of a schema or database. That of a relation is an [AlterAction].
    record SetOwner(Ddl.ObjectKind kind, String name, RoleName owner) implements AccessDdl {
        @Override
        public String command() {
            return "ALTER " + kind;
        }
    }

    /// OWNER TO of any other object.
    record SetObjectOwner(ObjectName name, RoleName owner) implements AccessDdl {
        @Override
        public String command() {
            return "ALTER " + name.kind().keywords();
        }
    }

    /// REASSIGN OWNED.
    record ReassignOwned(List<RoleName> roles, RoleName owner) implements AccessDdl {
        @Override
        public String command() {
            return "REASSIGN OWNED";
        }
    }

    /// The part of ALTER ROLE ... RENAME TO that changes the catalog. No text is parsed to it.
    record RenameRole(String role, String newName) implements AccessDdl {
        @Override
        public String command() {
            return "ALTER ROLE";
        }
    }

    /// What follows for one database when roles were dropped without SQL. No text is parsed to it.
    record ForgetRoles(List<String> roles) implements AccessDdl {
        @Override
        public String command() {
            return "DROP ROLE";
        }
    }

    /// ALTER DATABASE ... SET capstan.earlier_rules.
    record SetEarlierRules(boolean isOn) implements AccessDdl {
        @Override
        public String command() {
            return "ALTER DATABASE";
        }
    }

    /// ALTER DATABASE ... SET capstan.key_value_tables_in_public.
    record SetPublicKeyValueTables(boolean isOn) implements AccessDdl {
        @Override
        public String command() {
            return "ALTER DATABASE";
        }
    }

    /// ALTER DATABASE ... SET capstan.on_partition.
    record SetOnPartition(boolean continues) implements AccessDdl {
        @Override
        public String command() {
            return "ALTER DATABASE";
        }
    }

    /// ALTER DATABASE ... SET capstan.stamps.
    record SetStamps(String columns) implements AccessDdl {
        @Override
        public String command() {
            return "ALTER DATABASE";
        }
    }

    /// DROP OWNED.
    record DropOwned(List<RoleName> roles, boolean cascade) implements AccessDdl {
        @Override
        public String command() {
            return "DROP OWNED";
        }
    }
}
