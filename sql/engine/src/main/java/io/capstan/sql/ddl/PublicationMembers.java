package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.PublicationSchema;
import io.capstan.sql.schema.PublicationTable;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.syntax.PublicationDdl;
import io.capstan.sql.table.CatalogNamespace;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Adds tables and schemas to a publication, and removes them.
record PublicationMembers(SchemaEdit edit, Publication publication) {
    void change(PublicationDdl.Change change, PublicationDdl.Members members) {
        List<Integer> schemaOids = members.schemas().stream().map(this::schema).distinct().toList();
        requireChangeable(change, members);
        List<PublicationCandidate> tables = PublicationCandidate.all(edit, members.tables());
        switch (change) {
            case ADD -> add(tables, schemaOids);
            case SET -> set(tables, schemaOids);
            case DROP -> {
                tables.forEach(this::drop);
                schemaOids.forEach(this::dropSchema);
            }
        }
    }

    private void requireChangeable(PublicationDdl.Change change, PublicationDdl.Members members) {
        boolean hasSchemas = !members.schemas().isEmpty();
        if (hasSchemas && change != PublicationDdl.Change.DROP && !edit.access().isSuperuser())
            throw edit.access().denial("must be superuser to add or set schemas");
        if (publication.isForAllTables() && !members.equals(PublicationDdl.Members.NONE))
            throw SqlErrors.of(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "publication \"%s\" is defined as FOR ALL TABLES",
                            publication.name())
                    .withDetail(
                            (hasSchemas ? "Schemas" : "Tables")
                                    + " cannot be added to or dropped from FOR ALL TABLES publications.");
    }

    private int schema(String written) {
        List<String> path = edit.context().names().existingSearchPath();
        if (written.isEmpty() && path.isEmpty())
            throw new SqlException(
                    SqlState.INVALID_SCHEMA_NAME, "no schema has been selected for CURRENT_SCHEMA");
        String name = written.isEmpty() ? path.getFirst() : written;
        if (CatalogNamespace.isSystemSchema(name))
            throw unfitSchema(name, "This operation is not supported for system schemas.");
        if (SchemaDefinition.namesKeyValue(name))
            throw unfitSchema(name, "This operation is not supported for key-value tables.");
        if (name.equals(SchemaDefinition.TEMPORARY_ALIAS)) throw Schemas.undefined(name);
        int oid = edit.catalog().schema(name).orElseThrow(() -> Schemas.undefined(name)).oid();
        if (SchemaDefinition.isTemporary(oid))
            throw unfitSchema(name, "Temporary schemas cannot be replicated.");
        return oid;
    }

    private static SqlException unfitSchema(String name, String reason) {
        return SqlErrors.of(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "cannot add schema \"%s\" to publication",
                        name)
                .withDetail(reason);
    }

    private void add(List<PublicationCandidate> tables, List<Integer> schemaOids) {
        boolean hasSchemas =
                !schemaOids.isEmpty() || !publication.schemas(edit.catalog()).isEmpty();
        for (PublicationCandidate named : tables) {
            PublicationTable member = named.asMemberOf(publication, hasSchemas);
            if (publication.member(edit.catalog(), member.tableOid()).isPresent())
                throw duplicate("relation", named.table().name());
            edit.put(member);
        }
        schemaOids.forEach(this::addSchema);
    }

    /// A member that stays the same keeps its oid.
    private void set(List<PublicationCandidate> tables, List<Integer> schemaOids) {
        Map<Integer, PublicationTable> wanted = new LinkedHashMap<>();
        for (PublicationCandidate named : tables)
            wanted.put(named.table().oid(), named.asMemberOf(publication, !schemaOids.isEmpty()));
        for (PublicationTable old : publication.tables(edit.catalog())) {
            PublicationTable now = wanted.get(old.tableOid());
            if (now != null
                    && now.columns().equals(old.columns())
                    && Objects.equals(now.filter(), old.filter())) wanted.remove(old.tableOid());
            else edit.remove(old.oid());
        }
        wanted.values().forEach(edit::put);
        for (PublicationSchema old : publication.schemas(edit.catalog()))
            if (!schemaOids.contains(old.publishedOid())) edit.remove(old.oid());
        for (int oid : schemaOids) if (!publication.hasAllIn(edit.catalog(), oid)) addSchema(oid);
    }

    private void addSchema(int oid) {
        if (publication.tables(edit.catalog()).stream().anyMatch(each -> !each.columns().isEmpty()))
            throw SqlErrors.of(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "cannot add schema to publication \"%s\"",
                            publication.name())
                    .withDetail(
                            "Schemas cannot be added if any tables that specify a column list are already part of the publication.");
        if (publication.hasAllIn(edit.catalog(), oid))
            throw duplicate("schema", edit.catalog().schema(oid).name());
        edit.put(new PublicationSchema(edit.newId(), publication.oid(), oid));
    }

    private SqlException duplicate(String noun, String name) {
        return SqlErrors.of(
                SqlState.DUPLICATE_OBJECT,
                "%s \"%s\" is already member of publication \"%s\"",
                noun,
                name,
                publication.name());
    }

    private void drop(PublicationCandidate named) {
        if (!named.written().columns().isEmpty())
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "column list must not be specified in ALTER PUBLICATION ... DROP");
        PublicationTable member =
                publication
                        .member(edit.catalog(), named.table().oid())
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.UNDEFINED_OBJECT,
                                        "relation \"%s\" is not part of the publication",
                                        named.table().name()));
        if (named.written().filter() != null)
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "cannot use a WHERE clause when removing a table from a publication");
        edit.remove(member.oid());
    }

    private void dropSchema(int oid) {
        for (PublicationSchema member : publication.schemas(edit.catalog()))
            if (member.publishedOid() == oid) {
                edit.remove(member.oid());
                return;
            }
        throw SqlErrors.of(
                SqlState.UNDEFINED_OBJECT,
                "tables from schema \"%s\" are not part of the publication",
                edit.catalog().schema(oid).name());
    }
}
