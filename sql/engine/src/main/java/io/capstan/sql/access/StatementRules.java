package io.capstan.sql.access;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.sql.access.compat.EarlierOwners;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.AlterTables;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.transaction.DatabaseAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What a schema statement needs for the objects that it names. [EditRules] check what it then
/// turns out to change. A name that means nothing passes, and the statement reports it.
final class StatementRules {
    private final SessionAccess access;
    private final CatalogNamespace names;
    private final Rights rights;
    private final List<String> checked = new ArrayList<>();

    StatementRules(SessionAccess access, CatalogNamespace names) {
        this.access = access;
        this.names = names;
        this.rights = access.rights();
    }

    /// Returns the names of the objects, for the audit log.
    List<String> check(Ddl statement) {
        switch (statement) {
            case Ddl.CreateTable create -> create(create.name());
            case Ddl.CreateTableAs create -> create(create.name());
            case Ddl.CreateView create -> create(create.name());
            case Ddl.CreateSequence create -> create(create.name());
            case Ddl.CreateSchema create -> createSchema(create.name());
            case Ddl.CreateDatabase create -> {
                createDatabase(create.name(), "create");
                create.template().ifPresent(this::ownDatabase);
            }
            case Ddl.CreateIndex create -> own(Ddl.ObjectKind.TABLE, create.table());
            case Ddl.AlterTable alter -> {
                if (alter.actions().stream().anyMatch(StatementRules::changesOptions))
                    ownByAnyName(alter.name());
                else own(Ddl.ObjectKind.TABLE, alter.name());
                for (AlterAction action : alter.actions())
                    if (action instanceof AlterAction.Attach attach)
                        own(Ddl.ObjectKind.TABLE, attach.partition());
            }
            case Ddl.AlterSequence alter -> own(Ddl.ObjectKind.TABLE, alter.name());
            case Ddl.CommentOnColumn comment -> own(Ddl.ObjectKind.TABLE, comment.table());
            case Ddl.CommentOnConstraint comment -> own(Ddl.ObjectKind.TABLE, comment.table());
            case Ddl.Comment comment -> own(comment.kind(), comment.name());
            case Ddl.Rename rename -> {
                own(rename.kind(), rename.name());
                if (rename.kind() == Ddl.ObjectKind.DATABASE)
                    createDatabase(rename.newName(), "rename");
            }
            case Ddl.Drop drop -> drop.names().forEach(name -> drop(drop.kind(), name));
            case Ddl.Reindex reindex when reindex.kind() == Ddl.ObjectKind.DATABASE ->
                    ownDatabase(rights.database());
            case Ddl.Reindex reindex -> own(reindex.kind(), reindex.name());
            case Ddl.Truncate truncate ->
                    truncate.tables()
                            .forEach(name ->
                                    find(Ddl.ObjectKind.TABLE, name)
                                            .ifPresent(table ->
                                                    access.require(
                                                            table, SqlPrivilege.TRUNCATE.bit())));
            case AlterTables alter -> {
                if (alter.schema() != null) checked.add(rights.names().ofSchema(alter.schema()));
                alter.tables().forEach(table -> own(Ddl.ObjectKind.TABLE, table.name()));
            }
            case Ddl.Open open -> {
                if (open.created() != null) create(open.created());
            }
        }
        return checked;
    }

    private void create(QualifiedName name) {
        String schemaName =
                name.schema() != null
                        ? name.schema()
                        : names.existingSearchPath().stream().findFirst().orElse("");
        String full = Grant.sqlName(rights.database(), schemaName, name.name());
        checked.add(full);
        if (SchemaDefinition.namesTemporary(schemaName) || rights.hasByName(full, Privilege.CREATE))
            return;
        names.catalog()
                .schema(schemaName)
                .ifPresent(schema -> access.require(schema, SqlPrivilege.CREATE.bit()));
    }

    private void createSchema(String name) {
        checked.add(rights.names().ofSchema(name));
        EditRules.requireRightToCreateSchema(access, name);
    }

    private void createDatabase(String name, String verb) {
        checked.add(GrantNames.allIn(name));
        if (rights.hasByName(GrantNames.allIn(name), Privilege.CREATE)
                || access.roles().graph().has(rights.who().role(), "createdb")) return;
        throw access.denial("permission denied to " + verb + " database");
    }

    private void ownDatabase(String name) {
        checked.add(GrantNames.allIn(name));
        if (!rights.who().isSuperuser() && new DatabaseAccess(name).isKnown(names.store()))
            access.requireDatabaseOwner(name);
    }

    /// The owner of a schema may drop all that is in it.
    private void drop(Ddl.ObjectKind kind, QualifiedName name) {
        if (kind == Ddl.ObjectKind.DATABASE) ownDatabase(name.name());
        else
            find(kind, name)
                    .filter(entry -> !EditRules.ownsSchemaOf(rights, entry))
                    .ifPresent(entry -> requireOwner(entry, name));
    }

    private void own(Ddl.ObjectKind kind, QualifiedName name) {
        if (kind == Ddl.ObjectKind.DATABASE) ownDatabase(name.name());
        else find(kind, name).ifPresent(entry -> requireOwner(entry, name));
    }

    private static boolean changesOptions(AlterAction action) {
        return action instanceof AlterAction.SetOptions
                || action instanceof AlterAction.ResetOptions;
    }

    /// A change of a policy also finds a key-value table by its alias.
    private void ownByAnyName(QualifiedName name) {
        boolean isAlias = names.findWithoutAlias(name).isEmpty() && names.find(name).isPresent();
        own(
                Ddl.ObjectKind.TABLE,
                isAlias ? name.inSchema(SchemaDefinition.KEY_VALUE.name()) : name);
    }

    private void requireOwner(CatalogEntry entry, QualifiedName name) {
        if (EarlierOwners.isUnownedTemporary(
                rights, entry.oid(), access.roles().policy().isPresent())) return;
        if (entry instanceof TableDefinition table
                && !table.name().equals(name.name())
                && !rights.administers(table))
            throw access.denial("must be owner of index " + name.name());
        access.requireOwner(entry);
    }

    /// For an index, its table.
    private Optional<CatalogEntry> find(Ddl.ObjectKind kind, QualifiedName name) {
        Optional<CatalogEntry> found = lookUp(names, kind, name);
        found.flatMap(rights.names()::ofEntry).ifPresent(checked::add);
        if (found.orElse(null) instanceof RelationDefinition relation)
            access.requireUsage(relation.schemaOid());
        return found;
    }

    static Optional<CatalogEntry> lookUp(
            CatalogNamespace names, Ddl.ObjectKind kind, QualifiedName name) {
        if (kind == Ddl.ObjectKind.SCHEMA)
            return names.catalog().schema(name.name()).map(schema -> schema);
        Optional<CatalogEntry> table = names.findIndex(name).map(SqlCatalog.TableIndex::table);
        if (kind == Ddl.ObjectKind.INDEX && table.isPresent()) return table;
        return names.findWithoutAlias(name).<CatalogEntry>map(relation -> relation).or(() -> table);
    }
}
