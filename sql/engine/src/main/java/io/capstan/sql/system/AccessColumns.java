package io.capstan.sql.system;

import io.capstan.sql.access.Acls;
import io.capstan.sql.access.BuiltInFunctions;
import io.capstan.sql.access.Rights;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.Securable;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.relation.Column;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RowSecurity;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.RowTypes;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Fills in the owners and privileges in the rows of all system tables, whoever has made the rows,
/// and hides the rows of `information_schema` about objects on which the user has no privilege.
record AccessColumns(CatalogObjects objects, List<Column> columns, List<@Nullable Object[]> rows) {
    private static final List<String> READ_COLUMNS =
            List.of("oid", "attnum", "table_schema", "table_name", "column_name", "sequence_name");

    /// Whether the rows need this column, even if the query does not.
    static boolean reads(Column column) {
        return column.number() <= 2 || READ_COLUMNS.contains(column.name());
    }

    void complete(SchemaDefinition schema, String table, BitSet wanted) {
        if (schema.equals(CatalogObjects.INFORMATION_SCHEMA)) {
            completeStandardView(table);
            return;
        }
        switch (table) {
            case "pg_class" -> fillClasses();
            case "pg_namespace" -> fill("nspowner", "nspacl");
            case "pg_type" -> fill("typowner", "typacl");
            case "pg_proc" -> fillFunctions();
            case "pg_collation" -> fill("collowner", "");
            case "pg_extension" -> fill("extowner", "");
            case "pg_publication" -> fill("pubowner", "");
            case "pg_ts_config" -> fill("cfgowner", "");
            case "pg_ts_dict" -> fill("dictowner", "");
            case "pg_attribute" -> fillAttributes();
            case "pg_database" -> fillDatabases(wanted);
            case "pg_tables", "pg_views", "pg_sequences", "pg_matviews" ->
                    fillOwnerNames(table.substring(3, table.length() - 1));
            default -> {}
        }
    }

    /// A part or row type has the owner of this entry.
    private int wholeOf(int oid) {
        return oid < 0
                ? RowTypes.relationOid(Integer.toUnsignedLong(oid))
                : catalog().wholeOf(oid).map(CatalogEntry::oid).orElse(oid);
    }

    private void fill(String ownerColumn, String aclColumn) {
        int oid = at("oid");
        int owner = at(ownerColumn);
        int acl = at(aclColumn);
        for (@Nullable Object[] row : rows) {
            int id = number(row, oid);
            if (id >= 0 && id < SqlCatalog.FIRST_USER_OID && id != SchemaDefinition.PUBLIC.oid())
                continue;
            row[owner] = (long) RoleGraph.oid(Securable.ownerOf(catalog(), wholeOf(id)));
            if (acl >= 0) row[acl] = acl(Securable.listOf(catalog(), id));
        }
    }

    private void fillFunctions() {
        fill("proowner", "proacl");
        if (!BuiltInFunctions.haveEntries(catalog())) return;
        for (@Nullable Object[] row : rows)
            FunctionInfo.entry(objects, number(row, at("oid")))
                    .map(entry -> AccessList.of(catalog(), entry.oid(), 0))
                    .filter(list -> !isDefaultOfFunction(list))
                    .ifPresent(list -> row[at("proacl")] = acl(list));
    }

    private static boolean isDefaultOfFunction(AccessList list) {
        List<AclItem> initial = Acls.initial(PrivilegeClass.FUNCTION, Securable.ownerIn(list));
        List<AclItem> items = list.items();
        return items == null || (items.size() == initial.size() && items.containsAll(initial));
    }

    private void fillClasses() {
        fill("relowner", "relacl");
        int enabled = at("relrowsecurity");
        int forced = at("relforcerowsecurity");
        for (@Nullable Object[] row : rows) {
            RowSecurity security = RowSecurity.of(catalog(), number(row, 0));
            row[enabled] = security.isEnabled();
            row[forced] = security.isForced();
        }
    }

    private void fillAttributes() {
        if (!catalog().hasObjects()) return;
        int relation = at("attrelid");
        int column = at("attnum");
        int acl = at("attacl");
        for (@Nullable Object[] row : rows)
            row[acl] = acl(AccessList.of(catalog(), number(row, relation), number(row, column)));
    }

    /// It reads in each database.
    private void fillDatabases(BitSet wanted) {
        if (!wanted.get(at("datdba")) && !wanted.get(at("datacl"))) return;
        for (@Nullable Object[] row : rows) {
            AccessList list = access().databaseAtHand(text(row, at("datname"))).stored();
            row[at("datdba")] = (long) RoleGraph.oid(Securable.ownerIn(list));
            row[at("datacl")] = acl(list);
        }
    }

    private void fillOwnerNames(String noun) {
        int owner = at(noun + "owner");
        for (@Nullable Object[] row : rows)
            row[owner] =
                    relation(row, 0, 1)
                            .map(found -> ownerName(found.oid()))
                            .orElse(access().roles().firstName());
        int enabled = at("rowsecurity");
        if (enabled >= 0)
            for (@Nullable Object[] row : rows)
                row[enabled] =
                        relation(row, 0, 1)
                                .filter(table -> RowSecurity.of(catalog(), table.oid()).isEnabled())
                                .isPresent();
    }

    private void completeStandardView(String view) {
        Rights rights = access().rights();
        if (view.equals("schemata")) {
            for (@Nullable Object[] row : rows)
                row[2] =
                        ownerName(
                                catalog()
                                        .schema(text(row, 1))
                                        .map(SchemaDefinition::oid)
                                        .orElse(0));
            rows.removeIf(row ->
                    catalog()
                            .schema(text(row, 1))
                            .filter(schema -> !rights.hasAny(schema, -1))
                            .isPresent());
        }
        if (rights.who().isSuperuser()
                || !List.of(
                                "tables",
                                "views",
                                "columns",
                                "sequences",
                                "table_constraints",
                                "key_column_usage")
                        .contains(view)) return;
        int schema = at(view.equals("sequences") ? "sequence_schema" : "table_schema");
        int column = at("column_name");
        rows.removeIf(row ->
                relation(row, schema, schema + 1)
                        .filter(found ->
                                !isVisible(rights, found, column < 0 ? null : text(row, column)))
                        .isPresent());
    }

    private static boolean isVisible(
            Rights rights, RelationDefinition relation, @Nullable String column) {
        if (rights.owns(relation) || rights.hasAny(relation, -1)) return true;
        return column == null
                ? rights.hasOnAnyColumn(relation.oid(), -1)
                : columnsOf(relation).stream()
                        .anyMatch(each ->
                                each.name().equals(column)
                                        && rights.hasOnColumn(relation.oid(), each.number(), -1));
    }

    static List<TableColumn> columnsOf(RelationDefinition relation) {
        return relation instanceof TableDefinition table
                ? table.columns()
                : relation instanceof ViewDefinition view ? view.columns() : List.of();
    }

    private Optional<RelationDefinition> relation(@Nullable Object[] row, int schema, int name) {
        return catalog()
                .schema(text(row, schema))
                .flatMap(found -> catalog().relation(found.oid(), text(row, name)));
    }

    private String ownerName(int oid) {
        return access().roles().shown(Securable.ownerOf(catalog(), oid));
    }

    private @Nullable ArrayValue acl(AccessList list) {
        return list.items() == null ? null : AclText.array(list.items(), access().roles());
    }

    private int at(String column) {
        for (int i = 0; i < columns.size(); i++) if (columns.get(i).name().equals(column)) return i;
        return -1;
    }

    private static int number(@Nullable Object[] row, int position) {
        return row[position] instanceof Long value ? value.intValue() : 0;
    }

    private static String text(@Nullable Object[] row, int position) {
        return String.valueOf(row[position]);
    }

    private SqlCatalog catalog() {
        return objects.catalog();
    }

    private SessionAccess access() {
        return objects.session().access();
    }
}
