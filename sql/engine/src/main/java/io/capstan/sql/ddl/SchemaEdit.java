package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.sql.access.EditRules;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SchemaChange;
import io.capstan.sql.table.write.DistributedBuild;
import io.capstan.sql.table.write.ResumableBuild;
import io.capstan.sql.table.write.WriteContext;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The catalog while one statement changes it, with the lookups that all such statements need.
/// Every edit is at once visible to the transaction; if the statement fails, its savepoint undoes
/// them.
public final class SchemaEdit {
    private final WriteContext context;
    private final Consumer<Notice> notices;
    private final @Nullable SchemaChange change;
    private final SessionAccess access;
    private final CatalogNamespace namesBefore;
    private final EditRules rules;
    private final TableCards cards = new TableCards(this);
    private SqlCatalog matchingStorage;
    private int onlyTableOid;

    SchemaEdit(WriteContext context, SessionAccess access, Consumer<Notice> notices) {
        this(
                context,
                access,
                notices,
                context.transaction().database().temporary().areBeingEdited()
                        ? context.changeTemporaryObjects()
                        : context.transaction().lockCatalog());
    }

    /// For checks alone. It does not lock the catalog.
    static SchemaEdit readOnly(
            WriteContext context, SessionAccess access, Consumer<Notice> notices) {
        return new SchemaEdit(context, access, notices, null);
    }

    private SchemaEdit(
            WriteContext context,
            SessionAccess access,
            Consumer<Notice> notices,
            @Nullable SchemaChange change) {
        this.context = context;
        this.notices = notices;
        this.change = change;
        this.access = access;
        this.namesBefore = context.names();
        this.rules = new EditRules(access, namesBefore);
        this.matchingStorage = context.transaction().catalog();
    }

    public WriteContext context() {
        return context;
    }

    public SessionAccess access() {
        return access;
    }

    /// For work that evaluates the expressions of a table's indexes, which may call its owner's
    /// routines.
    void asOwnerOf(TableDefinition table, Runnable work) {
        if (namesBefore.catalog().entry(table.oid()).isPresent())
            access.runAsOwnerOf(table.oid(), work);
        else work.run();
    }

    TableCards cards() {
        return cards;
    }

    EditRules rules() {
        return rules;
    }

    SchemaChange change() {
        return Objects.requireNonNull(change, "the edit is read-only");
    }

    public Database database() {
        return context.transaction().database();
    }

    public SqlCatalog catalog() {
        return context.transaction().catalog();
    }

    /// What the statement has changed so far.
    public CatalogChanges changes() {
        return catalog().changesSince(namesBefore.catalog());
    }

    /// The new and changed tables, as they are now.
    List<TableDefinition> tablesChangedSince(SqlCatalog before) {
        return catalog().changesSince(before).later(TableDefinition.class);
    }

    /// The last catalog whose indexes and constraints the stored rows are known to match.
    SqlCatalog catalogOfStorage() {
        return matchingStorage;
    }

    void markStorageCurrent() {
        matchingStorage = catalog();
    }

    public int newId() {
        return database().newId();
    }

    TableDefinition table(int oid) {
        return catalog().table(oid);
    }

    void put(CatalogEntry changed) {
        CatalogEntry entry =
                Collations.withDefault(MaterializedViews.entryFor(changed, catalog()), catalog());
        TypeRules.admit(this, entry);
        if (TemporaryEdits.admit(this, entry)) rules.requireForTemporary(entry);
        else rules.requireForEdit(entry);
        context.transaction().editCatalog(catalog().with(entry));
    }

    /// Stores the list, or removes it if it says nothing. The caller has checked the right to do
    /// so.
    public void putAccess(AccessList list) {
        boolean isTemporary = SchemaDefinition.isTemporary(list.parentOid());
        if (!isTemporary || database().temporary().areBeingEdited() || list.oid() == 0)
            TemporaryEdits.require(this, isTemporary);
        boolean isEmpty = list.items() == null && list.owner().equals(AccessList.NO_OWNER);
        context.transaction()
                .editCatalog(
                        isEmpty
                                ? catalog().without(list.oid())
                                : catalog().with(list.oid() == 0 ? list.withOid(newId()) : list));
    }

    /// For a change that only follows from that of another table, and so needs no right.
    public void putUnchecked(CatalogEntry changed) {
        CatalogEntry entry = MaterializedViews.entryFor(changed, catalog());
        var _ = TemporaryEdits.admit(this, entry);
        context.transaction().editCatalog(catalog().with(entry));
    }

    void requireRightToChange(TableDefinition table) {
        if (!table.storage().isTemporary()) rules.requireForEdit(table);
    }

    /// The statement names this table with ONLY.
    void leaveChildrenOf(int tableOid) {
        onlyTableOid = tableOid;
    }

    boolean leavesChildrenOf(int tableOid) {
        return onlyTableOid == tableOid;
    }

    /// Whether every node can read what [NewFormats] names. For statements that must also work
    /// during an upgrade, and then store less.
    boolean allowsNewFormats() {
        return allows(Feature.SQL_OBJECTS);
    }

    public boolean allows(Feature feature) {
        return database().store().allows(feature);
    }

    /// The names as they were when the statement began.
    public CatalogNamespace namesBefore() {
        return namesBefore;
    }

    /// Changes the states of a table's indexes as one of the [OnlineSteps].
    void putOnline(TableDefinition changed) {
        TableDefinition old = table(changed.oid());
        OnlineSteps.requireNoEarlierWriters(context, old);
        change().keepWriters(old);
        context.transaction().protection().dependOn(old);
        put(changed);
    }

    /// `forOid` is the index that this one will replace, or its own oid.
    SqlCatalog.TableIndex addOnline(TableDefinition table, IndexDefinition index, int forOid) {
        context.progress().nameIndex(table.oid(), index.oid());
        boolean isResumable = DistributedBuild.suits(context, table.with(index));
        var added =
                new SqlCatalog.TableIndex(
                        table,
                        index.with(
                                isResumable
                                        ? IndexDefinition.State.DEAD
                                        : IndexDefinition.State.READY));
        putOnline(table.with(added.index()));
        if (isResumable) ResumableBuild.begin(context, added, forOid);
        return added;
    }

    /// Runs an edit only for its errors and notices.
    void tryOut(Runnable edit) {
        SqlCatalog before = catalog();
        edit.run();
        context.transaction().editCatalog(before);
    }

    void remove(int oid) {
        if (!SchemaDefinition.isTemporary(oid)) {
            TemporaryEdits.require(this, false);
            rules.requireForRemoval(oid);
        }
        context.transaction().editCatalog(catalog().without(oid));
    }

    /// The table with new, empty storage for its rows and indexes.
    TableDefinition withNewStorage(TableDefinition table) {
        return new AvailableTables(this)
                .withTyingIndexes(change().withNewStorage(table), _ -> true);
    }

    /// For an index of the table.
    int newStorageId(TableDefinition table, List<IndexDefinition.Part> parts) {
        return change().newStorageId(table, parts);
    }

    void notice(Notice notice) {
        notices.accept(notice);
    }

    /// Throws the error, unless the statement has IF EXISTS or IF NOT EXISTS; then it is a notice.
    void failUnless(boolean tolerated, SqlException error) {
        if (!tolerated) throw error;
        notice(Notice.of(error.getMessage() + ", skipping"));
    }

    /// The schema in which a relation with this name is created.
    int schemaFor(QualifiedName name) {
        context.names().requireThisDatabase(name);
        List<String> candidates =
                name.schema() == null
                        ? context.names().existingSearchPath()
                        : List.of(name.schema());
        if (candidates.isEmpty())
            throw new SqlException(
                            SqlState.INVALID_SCHEMA_NAME,
                            "no schema has been selected to create in")
                    .at(name.position());
        String schema = candidates.getFirst();
        if (SchemaDefinition.namesTemporary(schema)) return TemporaryEdits.schema(this);
        TemporaryEdits.require(this, false);
        if (CatalogNamespace.isSystemSchema(schema) || SchemaDefinition.namesKeyValue(schema))
            throw SqlErrors.of(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "permission denied to create \"%s.%s\"",
                    schema,
                    name.name());
        return catalog()
                .schema(schema)
                .orElseThrow(() -> Schemas.undefined(schema).at(name.position()))
                .oid();
    }

    boolean isNameTaken(int schemaOid, String name) {
        return catalog().relation(schemaOid, name).isPresent()
                || catalog().index(schemaOid, name).isPresent()
                || (catalog().schema(schemaOid).name().equals(SchemaDefinition.PUBLIC.name())
                        && context.names().hasKeyValueTablesInPublic()
                        && change().mayBeKeyValueTable(name)
                        && context.names()
                                .relation(SchemaDefinition.PUBLIC.name(), name)
                                .isPresent());
    }

    /// Whether a relation or index can get the name. If not, fails unless `ifNotExists`.
    boolean claimName(int schemaOid, String name, boolean ifNotExists) {
        if (!isNameTaken(schemaOid, name)) return true;
        failUnless(
                ifNotExists,
                SqlErrors.of(SqlState.DUPLICATE_TABLE, "relation \"%s\" already exists", name));
        return false;
    }

    /// A relation whose definition SQL may change.
    Optional<RelationDefinition> find(QualifiedName name) {
        Optional<RelationDefinition> found = context.names().findWithoutAlias(name);
        if (found.orElse(null) instanceof TableDefinition table
                && table.storage().isKeyValueTable()) {
            throw SqlException.unsupported("a schema statement on key-value table \"" + name + "\"")
                    .withHint("Use the command capstan table.");
        }
        return found;
    }

    /// Empty, after a notice, only with `ifExists`.
    Optional<RelationDefinition> relation(QualifiedName name, boolean ifExists) {
        Optional<RelationDefinition> found = find(name);
        if (found.isEmpty())
            failUnless(
                    ifExists,
                    inMissingSchema(name).orElse(CatalogNamespace.undefinedRelation(name)));
        found.ifPresent(relation -> access().requireReachable(List.of(relation.oid())));
        return found;
    }

    Optional<SqlException> inMissingSchema(QualifiedName name) {
        return Optional.ofNullable(name.schema())
                .filter(schema ->
                        !CatalogNamespace.isSystemSchema(schema)
                                && !SchemaDefinition.namesKeyValue(schema)
                                && catalog().schema(schema).isEmpty())
                .map(Schemas::undefined);
    }

    TableDefinition requireTable(QualifiedName name) {
        TableDefinition table = requireStored(name);
        if (table.isMaterializedView()) throw wrongKind(name, Ddl.ObjectKind.TABLE);
        return table;
    }

    /// A table or materialized view.
    TableDefinition requireStored(QualifiedName name) {
        if (find(name).isEmpty() && context.names().findIndex(name).isPresent())
            throw wrongKind(name, Ddl.ObjectKind.TABLE);
        if (relation(name, false).orElseThrow() instanceof TableDefinition table) return table;
        throw wrongKind(name, Ddl.ObjectKind.TABLE);
    }

    static void requireKind(RelationDefinition relation, QualifiedName name, Ddl.ObjectKind kind) {
        if (!relation.kindName().equalsIgnoreCase(kind.toString())) throw wrongKind(name, kind);
    }

    static SqlException wrongKind(QualifiedName name, Ddl.ObjectKind kind) {
        return SqlErrors.of(
                SqlState.WRONG_OBJECT_TYPE,
                "\"%s\" is not %s %s",
                name.name(),
                kind == Ddl.ObjectKind.INDEX ? "an" : "a",
                kind.toString().toLowerCase(Locale.ROOT));
    }

    static TableColumn requireColumn(TableDefinition table, String name) {
        return table.column(name).orElseThrow(() -> undefinedColumn(table, name));
    }

    static SqlException undefinedColumn(RelationDefinition relation, String name) {
        return SqlErrors.of(
                SqlState.UNDEFINED_COLUMN,
                "column \"%s\" of relation \"%s\" does not exist",
                name,
                relation.name());
    }

    /// Deferred checks refer to the table's present indexes, and so does a statement whose trigger
    /// or function runs this one.
    void requireNoDeferredChecks(TableDefinition table, String command) {
        requireUnused(table, command);
        if (!context.deferredChecks().involve(table.oid())) return;
        throw SqlErrors.of(
                        SqlState.OBJECT_IN_USE,
                        "cannot %s \"%s\" because it has pending trigger events",
                        command,
                        table.name())
                .withHint("Run SET CONSTRAINTS ALL IMMEDIATE first.");
    }

    void requireUnused(TableDefinition table, String command) {
        if (context.view().isUsedAround(table.oid()))
            throw SqlErrors.of(
                    SqlState.OBJECT_IN_USE,
                    "cannot %s \"%s\" because it is being used by active queries in this session",
                    command,
                    table.name());
    }

    ProtocolRegistry protocols() {
        return database().store().protocols();
    }
}
