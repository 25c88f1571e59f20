package io.capstan.sql.table;

import io.capstan.core.format.Feature;
import io.capstan.sql.builtin.ExtensionMembers;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.partition.PartitionKeys;
import io.capstan.sql.partition.PartitionMap;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.PlanningContext;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.UserTypes;
import io.capstan.sql.relation.View;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.schema.CollationDefinition;
import io.capstan.sql.schema.ObjectDescriptions;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaPath;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TemporaryParts;
import io.capstan.sql.schema.TypeDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.schema.ViewOptions;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.search.SearchObjects;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.type.BuiltInCollation;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Resolves names in one catalog with one search path. A plan is valid for as long as its session
/// uses the same instance.
///
/// `pg_catalog` comes first unless the search path gives it a place, but older objects hide
/// [LaterBuiltIns]. The aliases of [KeyValueTables] come last.
public final class CatalogNamespace implements Namespace {
    public static final String SYSTEM_SCHEMA = "pg_catalog";

    private final SqlCatalog catalog;
    private final List<String> searchPath;
    private final Database database;
    private final Namespace builtIns;
    private final KeyValueTables keyValueTables;
    private final Map<Integer, Relation> relations = new LinkedHashMap<>();

    /// What the tables are read through, if the names are those of an earlier time.
    private @Nullable SqlTransaction past;

    private boolean isOfPresent;
    private boolean isForStoredText;

    private @Nullable FunctionCatalog functions;
    private @Nullable FunctionCatalog builtInFunctions;
    private VisibleObjects visible;

    /// Shared with the namespaces in it.
    private Map<Bindings, CatalogNamespace> forStoredTexts = new LinkedHashMap<>();

    private final Map<Integer, CatalogNamespace> forBodies = new LinkedHashMap<>();
    private final Map<Integer, Namespace> views = new LinkedHashMap<>();

    private final Map<Integer, PartitionMap> partitionMaps = new LinkedHashMap<>();

    /// `builtIns` has the functions and the relations of the system schemas.
    public CatalogNamespace(
            SqlCatalog catalog, List<String> searchPath, Database database, Namespace builtIns) {
        this.catalog = catalog;
        this.searchPath = searchPath;
        this.visible = VisibleObjects.all(searchPath);
        this.database = database;
        this.builtIns = builtIns;
        keyValueTables = new KeyValueTables(catalog, database.store(), searchPath);
    }

    public static boolean isSystemSchema(@Nullable String name) {
        return SYSTEM_SCHEMA.equals(name) || "information_schema".equals(name);
    }

    public boolean isFor(SqlCatalog otherCatalog, List<String> otherPath) {
        return catalog.equals(otherCatalog) && searchPath.equals(otherPath);
    }

    public CatalogNamespace with(SqlCatalog otherCatalog) {
        return new CatalogNamespace(otherCatalog, searchPath, database, builtIns);
    }

    public CatalogNamespace withoutSearchPath() {
        return withSearchPath(List.of());
    }

    private CatalogNamespace withSearchPath(List<String> path) {
        var names = new CatalogNamespace(catalog, path, database, builtIns);
        names.past = past;
        names.builtInFunctions = builtInFunctions();
        names.isOfPresent = isOfPresent;
        return names;
    }

    /// Today's names and rows, for a session whose transaction reads the past.
    public CatalogNamespace ofPresent(SqlTransaction present) {
        CatalogNamespace names = readThrough(present);
        names.isOfPresent = true;
        return names;
    }

    public boolean isOfPresent() {
        return isOfPresent;
    }

    CatalogRoutines allRoutines() {
        return new CatalogRoutines(catalog, builtInFunctions(), isOfPresent);
    }

    /// With those of the installed extensions.
    public FunctionCatalog builtInFunctions() {
        if (builtInFunctions == null)
            builtInFunctions = ExtensionMembers.addedTo(builtIns.functions(), catalog);
        return builtInFunctions;
    }

    /// The transaction through which a relation shows earlier rows, if any. `own` is the session's.
    public static @Nullable SqlTransaction pastOf(Relation relation, @Nullable SqlTransaction own) {
        if (relation instanceof StoredTable table) return table.pastIn(own);
        if (!(relation instanceof View view)) return null;
        if (view.origin() instanceof CatalogNamespace names)
            return names.isOfPresent ? null : names.past;
        return own != null && own.readsThePast() ? own : null;
    }

    public CatalogNamespace readThrough(SqlTransaction earlier) {
        CatalogNamespace names = with(earlier.catalog());
        names.past = earlier;
        return names;
    }

    @Override
    public Namespace asOf(Expr time) {
        return builtIns.asOf(time);
    }

    public KvDatabase store() {
        return database.store();
    }

    public SqlCatalog catalog() {
        return catalog;
    }

    /// Fails while another session has parts of the table or type that this catalog lacks.
    public void requireWhole(int oid, Predicate<TemporaryParts> matter) {
        database.temporary().locks().requireWhole(catalog, oid, matter);
    }

    private SqlType withAllFields(SqlType type) {
        if (catalog.hasTemporaryParts())
            catalog.types()
                    .entryOf(type)
                    .ifPresent(entry -> requireWhole(entry.oid(), TemporaryParts::hasColumns));
        return type;
    }

    public ObjectDescriptions descriptions() {
        return new ObjectDescriptions(catalog, existingSearchPath());
    }

    /// Whether the system tables show the key-value tables.
    public boolean listsKeyValueTables() {
        return keyValueTables.areListed();
    }

    public boolean hasKeyValueTablesInPublic() {
        return keyValueTables.areInPublic();
    }

    public SqlCatalog catalogWithKeyValueTables() {
        return keyValueTables.inCatalog();
    }

    /// The schemas of the search path that exist.
    public List<String> existingSearchPath() {
        return searchPath.stream()
                .map(name ->
                        SchemaDefinition.namesTemporary(name)
                                ? SchemaDefinition.TEMPORARY.name()
                                : name)
                .filter(name ->
                        isSystemSchema(name)
                                || SchemaDefinition.namesKeyValue(name)
                                || catalog.schema(name).isPresent()
                                || SchemaDefinition.namesTemporary(name))
                .distinct()
                .toList();
    }

    /// Whether the session's temporary schema comes before all others, as it does for relations and
    /// types unless the search path gives it a place.
    public boolean searchesTemporaryFirst() {
        return catalog.entry(SchemaDefinition.TEMPORARY.oid()).isPresent()
                && searchPath.stream().noneMatch(SchemaDefinition::namesTemporary);
    }

    /// The schemas in which an unqualified relation or type is looked for, without `pg_catalog`.
    public List<String> relationSearchPath() {
        return searchesTemporaryFirst()
                ? Stream.concat(Stream.of(SchemaDefinition.TEMPORARY.name()), searchPath.stream())
                        .toList()
                : searchPath;
    }

    @Override
    public boolean isCurrentDatabase(String name) {
        return name.equals(database.name());
    }

    @Override
    public FunctionCatalog functions() {
        if (functions == null) functions = functionsAmong(visible);
        return functions;
    }

    private boolean hasCurrentTextRules() {
        return !EarlierRules.areOnOnceCommitted(catalog)
                && (EarlierRules.hasSetting(catalog)
                        || store().isKnownToAllow(Feature.CURRENT_SQL_RULES));
    }

    FunctionCatalog functionsAmong(VisibleObjects objects) {
        FunctionCatalog all =
                new CatalogOperators(allRoutines())
                        .added(objects)
                        .forDatabase(catalog.types().defaultCollation(), hasCurrentTextRules());
        return objects.ignoresDomains() ? all.ignoringDomains() : all;
    }

    @Override
    public CatalogNamespace forStoredText(Bindings bindings) {
        return forStoredTexts.computeIfAbsent(
                bindings,
                _ -> {
                    CatalogNamespace names =
                            withSearchPath(bindings.isPrinted() ? searchPath : pathOf(bindings));
                    names.isForStoredText = true;
                    names.visible = VisibleObjects.of(bindings, searchPath, allRoutines());
                    names.forStoredTexts = forStoredTexts;
                    return names;
                });
    }

    /// The temporary tables of a caller must hide nothing.
    private List<String> pathOf(Bindings bindings) {
        return Stream.concat(
                        SchemaPath.names(catalog, bindings.searchPath()).stream(),
                        Stream.of(SchemaDefinition.TEMPORARY_ALIAS))
                .toList();
    }

    /// The names in the SQL-standard body of a routine.
    public CatalogNamespace forBody(int routineOid) {
        return forBodies.computeIfAbsent(
                routineOid, oid -> forStoredText(ObjectProperty.BINDINGS.bindings(catalog, oid)));
    }

    @Override
    public List<List<UserRoutine>> routinesBeforeBuiltIns(String name) {
        return allRoutines().named(null, name, visible.beforeBuiltIns());
    }

    @Override
    public List<List<UserRoutine>> routines(@Nullable String schema, String name) {
        return allRoutines().named(schema, name, visible);
    }

    @Override
    public Optional<PlanningContext> planning() {
        return builtIns.planning();
    }

    @Override
    public Optional<NamedObject> searchObject(TypeKind kind, @Nullable String schema, String name) {
        return (schema == null ? searchPath : List.of(schema))
                .stream()
                        .flatMap(each -> catalog.schema(each).stream())
                        .flatMap(each ->
                                SearchObjects.defined(catalog, kind)
                                        .filter(object ->
                                                object.schemaOid() == each.oid()
                                                        && object.name().equals(name))
                                        .map(object ->
                                                new NamedObject(object.oid(), each.name(), name)))
                        .findFirst();
    }

    @Override
    public TypeContext typeContext() {
        return builtIns.typeContext();
    }

    @Override
    public Optional<Relation> relation(@Nullable String schema, String name) {
        Optional<Relation> found =
                lookUp(schema, name)
                        .or(() -> keyValueTables.byAlias(schema, name).map(this::relation))
                        .map(visible::usable);

        return found.map(this::readable);
    }

    Optional<Relation> keyValueTable(String name) {
        return keyValueTables.inOwnSchema(name).map(this::relation);
    }

    private Relation readable(Relation found) {
        if (past != null && !isOfPresent && found instanceof VirtualTable)
            throw SqlException.unsupported("reading \"" + found.name() + "\" AS OF SYSTEM TIME")
                    .withHint("BEGIN AS OF SYSTEM TIME shows the system tables of that time.");
        return found;
    }

    private Optional<Relation> lookUp(@Nullable String schema, String name) {
        if (isSystemSchema(schema)) return builtIns.relation(schema, name);
        if (schema != null) return definition(schema, name).map(this::relation);
        if (LaterBuiltIns.hasRelation(name))
            return pathForLaterName(name).flatMap(each -> lookUp(each, name).stream()).findFirst();
        Optional<Relation> found =
                searchesTemporaryFirst()
                        ? lookUp(SchemaDefinition.TEMPORARY_ALIAS, name)
                        : Optional.empty();
        if (found.isEmpty() && !searchPath.contains(SYSTEM_SCHEMA))
            found = builtIns.relation(SYSTEM_SCHEMA, name);
        for (int i = 0; found.isEmpty() && i < searchPath.size(); i++)
            found = lookUp(searchPath.get(i), name);
        return found;
    }

    private Stream<String> pathForLaterName(String name) {
        List<String> path = new ArrayList<>(relationSearchPath());
        if (!path.contains(SYSTEM_SCHEMA))
            path.add(searchesTemporaryFirst() ? 1 : 0, SYSTEM_SCHEMA);
        return EarlierRules.pathForLaterBuiltIn(name, path, catalog).stream();
    }

    @Override
    public boolean isBarrier(View view) {
        return ViewOptions.of(catalog, view.oid()).securityBarrier();
    }

    @Override
    public Optional<SqlType> type(@Nullable String schema, String name) {
        return (schema == null ? relationSearchPath() : List.of(schema))
                .stream()
                        .flatMap(each -> catalog.schema(each).stream())
                        .flatMap(each -> catalog.type(each.oid(), name).stream())
                        .findFirst()
                        .map(visible::usable)
                        .map(this::withAllFields)
                        .or(() ->
                                builtIns.relation(schema == null ? SYSTEM_SCHEMA : schema, name)
                                        .map(UserTypes::rowOf));
    }

    @Override
    public Optional<SqlType> typeBeforeBuiltIns(String name) {
        if (!isForStoredText && LaterBuiltIns.hasType(name))
            return pathForLaterName(name)
                    .takeWhile(schema -> !schema.equals(SYSTEM_SCHEMA))
                    .flatMap(schema -> type(schema, name).stream())
                    .findFirst();
        if (isForStoredText || searchPath.indexOf(SYSTEM_SCHEMA) <= 0) return Optional.empty();
        return visible.beforeBuiltIns().searchPath().stream()
                .flatMap(schema -> type(schema, name).stream())
                .findFirst();
    }

    @Override
    public Optional<SqlType> typeBeforeLaterCast(String name) {
        return typeBeforeLaterCast(name, visible);
    }

    Optional<SqlType> typeBeforeLaterCast(String name, VisibleObjects objects) {
        if (!LaterBuiltIns.hasType(name)) return Optional.empty();
        return objects.searchPath().stream()
                .filter(schema -> !SchemaDefinition.namesTemporary(schema))
                .flatMap(schema -> type(schema, name).stream())
                .filter(type ->
                        !type.is(SqlType.RECORD)
                                && catalog.types().entryOf(type).orElse(null)
                                        instanceof TypeDefinition own
                                && objects.byFullName().test(own)
                                && EarlierRules.hidesBuiltIn(catalog, own.oid()))
                .findFirst();
    }

    @Override
    public Optional<Collation> collation(@Nullable String schema, String name) {
        return collation(schema, name, visible);
    }

    Optional<Collation> collation(@Nullable String schema, String name, VisibleObjects objects) {
        boolean isBuiltIn = BuiltInCollation.find(each -> each.name().equals(name)).isPresent();
        return (isBuiltIn ? objects.beforeBuiltIns() : objects)
                .schemas(schema).stream()
                        .flatMap(each -> catalog.schema(each).stream())
                        .flatMap(each ->
                                catalog.named(CollationDefinition.class, each.oid(), name).stream())
                        .filter(found -> schema != null || objects.byBareName().test(found))
                        .findFirst()
                        .flatMap(found -> catalog.types().collation(found.oid()));
    }

    @Override
    public Namespace forView(View view) {
        database.waitLimit().requireThread(); // to plan what a view hides
        Namespace names = views.get(view.oid());
        if (names == null) {
            names =
                    catalog.storedQuery(view.oid())
                            .<Namespace>map(definition ->
                                    ViewNamespace.of(
                                            this,
                                            definition,
                                            ObjectProperty.BINDINGS.bindings(catalog, view.oid())))
                            .orElse(this);
            views.put(view.oid(), names);
        }
        return names;
    }

    /// The table, view or sequence that a statement wants to change. System relations are refused.
    public Optional<RelationDefinition> find(QualifiedName name) {
        requireThisDatabase(name);
        Relation found = relation(name.schema(), name.name()).orElse(null);
        if (found == null) return Optional.empty();
        if (isSystemSchema(found.schema()))
            throw SqlErrors.of(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "permission denied: \"%s\" is a system catalog",
                    name.name());
        return definition(found.schema(), found.name());
    }

    /// The same for a schema statement, to which the alias of a key-value table is a free name.
    public Optional<RelationDefinition> findWithoutAlias(QualifiedName name) {
        return find(name)
                .filter(found ->
                        found.schemaOid() != SchemaDefinition.KEY_VALUE.oid()
                                || lookUp(name.schema(), name.name()).isPresent());
    }

    public Optional<SqlCatalog.TableIndex> findIndex(QualifiedName name) {
        List<String> schemas =
                name.schema() == null ? relationSearchPath() : List.of(name.schema());
        return schemas.stream()
                .flatMap(schema -> catalog.schema(schema).stream())
                .flatMap(schema -> catalog.index(schema.oid(), name.name()).stream())
                .findFirst();
    }

    public void requireThisDatabase(QualifiedName name) {
        if (name.database() == null || isCurrentDatabase(name.database())) return;
        throw SqlErrors.of(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "cross-database references are not implemented: \"%s\"",
                        name)
                .at(name.position());
    }

    public static SqlException undefinedRelation(QualifiedName name) {
        return SqlErrors.of(SqlState.UNDEFINED_TABLE, "relation \"%s\" does not exist", name);
    }

    /// The partitions of a partitioned table of this catalog.
    public PartitionMap partitions(TableDefinition table) {
        return partitionMaps.computeIfAbsent(
                table.oid(),
                oid ->
                        new PartitionMap(
                                Objects.requireNonNull(table.traits().key()).strategy(),
                                PartitionKeys.bind(table, this).types(),
                                catalog.children(oid)));
    }

    /// The relation for a definition of this catalog.
    public Relation relation(RelationDefinition definition) {
        if (!definition.getClass().isInstance(catalog.entry(definition.oid()).orElse(null)))
            return relation(definition, Integer.MAX_VALUE);
        return relations.computeIfAbsent(
                definition.oid(), _ -> relation(definition, Integer.MAX_VALUE));
    }

    /// For a definition that differs from the catalog's.
    public StoredTable unlisted(TableDefinition definition) {
        return (StoredTable) relation(definition, Integer.MAX_VALUE);
    }

    /// The query of a view, also of a materialized one.
    public View view(ViewDefinition definition) {
        return (View) relation(definition, Integer.MAX_VALUE);
    }

    Relation relation(RelationDefinition definition, int lastVisibleColumn) {
        String schema = catalog.schema(definition.schemaOid()).name();
        return switch (definition) {
            case TableDefinition table ->
                    new StoredTable(
                                    schema,
                                    table,
                                    lastVisibleColumn,
                                    new IndexNames(
                                            builtIns,
                                            builtIns.functions()
                                                    .forDatabase(
                                                            catalog.types().defaultCollation(),
                                                            hasCurrentTextRules())),
                                    this)
                            .readThrough(past);
            case SequenceDefinition sequence -> new SequenceTable(schema, sequence);
            case ViewDefinition view -> {
                List<Column> columns =
                        view.columns().stream()
                                .map(column ->
                                        new Column(
                                                column.name(),
                                                column.type(),
                                                column.number(),
                                                false,
                                                column.number() > lastVisibleColumn))
                                .toList();
                yield new View(
                        schema,
                        view.name(),
                        view.oid(),
                        columns,
                        Parser.parseQuery(view.sql()),
                        past == null ? null : this);
            }
        };
    }

    /// The planner binds an index among built-in objects, but its keys must have the collation that
    /// writers give them.
    private record IndexNames(Namespace builtIns, FunctionCatalog functions) implements Namespace {
        @Override
        public Optional<Relation> relation(@Nullable String schema, String name) {
            return builtIns.relation(schema, name);
        }

        @Override
        public TypeContext typeContext() {
            return builtIns.typeContext();
        }
    }

    private Optional<RelationDefinition> definition(String schema, String name) {
        return catalog.schema(schema)
                .flatMap(in -> catalog.relation(in.oid(), name))
                .or(() -> keyValueTables.in(schema, name));
    }

    @Override
    public boolean isForStoredText() {
        return isForStoredText;
    }

    @Override
    public Namespace forDefaults(int routineOid) {
        return forStoredText(ObjectProperty.INPUT_BINDINGS.bindings(catalog, routineOid));
    }
}
