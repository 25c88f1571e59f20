package io.capstan.cli.sql;

import io.capstan.backup.job.TableExtract;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KeyBuckets;
import io.capstan.sqlstore.change.SqlTableName;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The statements that make a table like one of `source` in `target`. If it keeps its name, so do
/// its indexes and sequences, where these names are free: programs and migrations refer to them.
final class TableScript {
    private static final Pattern INDEX =
            Pattern.compile(
                    "(CREATE (?:UNIQUE )?INDEX) (?:\"[^\"]*\"|[^\"])+? (USING .*)", Pattern.DOTALL);

    private static final String COLUMNS =
            """
            SELECT quote_ident(attname) || ' ' || format_type(atttypid, atttypmod)
                || coalesce((SELECT ' COLLATE ' || collnamespace::regnamespace::text || '.' || quote_ident(collname)
                    FROM pg_collation c WHERE c.oid = attcollation AND collname <> 'default'), '')
                || CASE WHEN attidentity <> '' THEN ''
                    WHEN attgenerated = 's' THEN ' GENERATED ALWAYS AS (' || pg_get_expr(adbin, adrelid) || ') STORED'
                    ELSE coalesce(' DEFAULT (' || pg_get_expr(adbin, adrelid) || ')', '') END
                || CASE WHEN attnotnull THEN ' NOT NULL' ELSE '' END
            FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
            WHERE attrelid = %s AND attnum > 0 AND NOT attisdropped ORDER BY attnum\
            """;

    private static final String CHECKS =
            """
            SELECT 'CONSTRAINT ' || quote_ident(conname) || ' ' || pg_get_constraintdef(oid)
            FROM pg_constraint WHERE conrelid = %s AND contype = 'c' ORDER BY oid\
            """;

    private static final String FOREIGN_KEYS_AND_TRIGGERS =
            """
            SELECT 'ALTER TABLE ' || conrelid::regclass::text || ' ADD CONSTRAINT ' || quote_ident(conname) || ' ' || pg_get_constraintdef(oid)
            FROM pg_constraint WHERE contype = 'f' AND (conrelid = %1$s OR confrelid = %1$s)
            UNION ALL SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgrelid = %1$s AND NOT tgisinternal AND tgenabled <> 'D'
            ORDER BY 1\
            """;

    private static final String ROW_SECURITY =
            """
            SELECT action || ' ROW LEVEL SECURITY' FROM pg_class,
                   LATERAL (VALUES ('ENABLE', relrowsecurity), ('FORCE', relforcerowsecurity)) flags (action, is_set)
             WHERE oid = %s AND is_set\
            """;

    private final ShellConnection source;
    private final ShellConnection target;
    private final SqlCatalog catalog;
    private final TableDefinition table;
    private final SqlTableName name;

    /// Those that the table owns, with their new names.
    private final Map<SequenceDefinition, SqlTableName> sequences = new LinkedHashMap<>();

    TableScript(
            ShellConnection source,
            ShellConnection target,
            SqlCatalog catalog,
            TableDefinition table,
            SqlTableName name)
            throws SQLException {
        this.source = source;
        this.target = target;
        this.catalog = catalog;
        this.table = table;
        this.name = name;
        for (SequenceDefinition sequence : catalog.sequencesOf(table.oid()))
            sequences.put(sequence, newName(sequence));
    }

    private SqlTableName newName(SequenceDefinition sequence) throws SQLException {
        if (keeps(sequence.name())) return inSchema(sequence.name());
        String usual = name.table() + "_" + ownerOf(sequence).name() + "_seq";
        SqlTableName chosen = inSchema(usual);
        // The number is in front, because a long name loses its end.
        for (int i = 1; !isFree(chosen); i++) chosen = inSchema("s" + i + "_" + usual);
        return chosen;
    }

    private boolean keeps(String relation) throws SQLException {
        return name.table().equals(table.name()) && isFree(inSchema(relation));
    }

    private boolean isFree(SqlTableName relation) throws SQLException {
        return !relation.equals(name)
                && !sequences.containsValue(relation)
                && ask(
                                target,
                                "SELECT 1 WHERE to_regclass("
                                        + literal(relation.toString())
                                        + ") IS NOT NULL")
                        .isEmpty();
    }

    private SqlTableName inSchema(String relation) {
        return new SqlTableName(name.schema(), Identifiers.truncate(relation));
    }

    List<String> beforeRows() throws SQLException {
        List<String> statements = new ArrayList<>();
        List<String> parts = askAboutTable(COLUMNS);
        sequences.forEach((sequence, newName) -> {
            if (identityOf(sequence).isEmpty())
                statements.add(
                        "CREATE SEQUENCE "
                                + newName
                                + " AS "
                                + sequence.options().type().name()
                                + options(sequence));
            parts.replaceAll(column ->
                    column.replace(
                            "nextval(" + literal(nameOf(sequence).toString()),
                            "nextval(" + literal(newName.toString())));
        });
        if (table.primaryKey().isPresent()) parts.add(constraint(table.primaryKey().get()));
        statements.add("CREATE TABLE " + name + " (" + String.join(", ", parts) + ")" + policy());
        sequences.forEach((sequence, newName) -> statements.add(attachment(sequence, newName)));
        return statements;
    }

    private String attachment(SequenceDefinition sequence, SqlTableName newName) {
        String column = Identifiers.quote(ownerOf(sequence).name());
        return identityOf(sequence)
                .map(identity ->
                        "ALTER TABLE %s ALTER %s ADD GENERATED %s AS IDENTITY (SEQUENCE NAME %s%s)"
                                .formatted(
                                        name,
                                        column,
                                        identity.always() ? "ALWAYS" : "BY DEFAULT",
                                        newName,
                                        options(sequence)))
                .orElse("ALTER SEQUENCE " + newName + " OWNED BY " + name + "." + column);
    }

    private TableColumn ownerOf(SequenceDefinition sequence) {
        return table.column(Objects.requireNonNull(sequence.owner()).column());
    }

    private Optional<ColumnDefault.Identity> identityOf(SequenceDefinition sequence) {
        return ownerOf(sequence).defaultValue() instanceof ColumnDefault.Identity identity
                        && identity.sequenceOid() == sequence.oid()
                ? Optional.of(identity)
                : Optional.empty();
    }

    private static String options(SequenceDefinition sequence) {
        SequenceDefinition.Options its = sequence.options();
        return " INCREMENT %s MINVALUE %s MAXVALUE %s START %s %s %s"
                .formatted(
                        its.increment(),
                        its.min(),
                        its.max(),
                        its.start(),
                        its.isCachedByNodes()
                                ? "PER NODE CACHE " + its.nodeCache()
                                : "CACHE " + its.cache(),
                        its.cycle() ? "CYCLE" : "NO CYCLE");
    }

    /// A table without isolation could not appear with all its rows at once.
    private String policy() {
        List<String> options = new ArrayList<>(table.storage().options());
        if (table.primaryKey().isEmpty() && table.buckets() != KeyBuckets.NONE)
            options.add("buckets=" + table.buckets());
        if (options.isEmpty() || !table.storage().keyspace().transactional()) return "";
        return options.stream()
                .map(option -> option.split("=", 2))
                .map(pair -> pair[0] + " = " + literal(pair[1]))
                .collect(Collectors.joining(", ", " WITH (", ")"));
    }

    String copyOut() {
        String columns =
                table.columns().stream()
                        .filter(column ->
                                !(column.defaultValue() instanceof ColumnDefault.Generated))
                        .map(column -> Identifiers.quote(column.name()))
                        .collect(Collectors.joining(", "));
        return "COPY (SELECT "
                + columns
                + " FROM "
                + (table.isPartitioned() ? "" : "ONLY ")
                + nameOf(table)
                + ") TO STDOUT";
    }

    String copyIn() {
        return "COPY " + name + " FROM STDIN";
    }

    List<String> afterRows() throws SQLException {
        List<String> statements = new ArrayList<>();
        String add = "ALTER TABLE " + name + " ADD ";
        askAboutTable(CHECKS).forEach(check -> statements.add(add + check));
        for (IndexDefinition index : table.allIndexes())
            if (!index.isHidden()
                    && index.isValid()
                    && !table.primaryKey().equals(Optional.of(index)))
                statements.add(index.isConstraint() ? add + constraint(index) : creation(index));
        for (var each : sequences.entrySet()) {
            String state =
                    ask(
                                    source,
                                    "SELECT last_value || ', ' || is_called FROM "
                                            + nameOf(each.getKey()))
                            .getFirst();
            statements.add(
                    "SELECT setval(" + literal(each.getValue().toString()) + ", " + state + ")");
        }
        askAboutTable(ROW_SECURITY)
                .forEach(action -> statements.add("ALTER TABLE " + name + " " + action));
        return statements;
    }

    /// Takes back what default privileges have given. Call it once the table exists.
    List<String> revocations() throws SQLException {
        List<SqlTableName> relations = new ArrayList<>(sequences.values());
        relations.add(name);
        List<String> statements = new ArrayList<>();
        for (SqlTableName relation : relations)
            for (String role :
                    ask(
                            target,
                            """
                            SELECT DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(grantee)) END
                            FROM pg_class, aclexplode(relacl) WHERE oid = to_regclass(%s) AND grantee <> relowner\
                            """
                                    .formatted(literal(relation.toString()))))
                statements.add("REVOKE ALL ON " + relation + " FROM " + role);
        return statements;
    }

    List<String> policies() throws SQLException {
        return ask(
                source,
                """
                SELECT 'CREATE POLICY ' || quote_ident(policyname) || ' ON ' || %s || ' AS ' || permissive || ' FOR ' || cmd
                       || ' TO ' || (SELECT string_agg(quote_ident(r), ', ') FROM unnest(roles) r)
                       || coalesce(' USING (' || qual || ')', '') || coalesce(' WITH CHECK (' || with_check || ')', '')
                  FROM pg_policies WHERE schemaname = %s AND tablename = %s ORDER BY policyname\
                """
                        .formatted(
                                literal(name.toString()),
                                literal(catalog.schema(table.schemaOid()).name()),
                                literal(table.name())));
    }

    /// The oids of the saved large objects that its rows name.
    Set<String> largeObjects() throws SQLException {
        Set<String> oids = new TreeSet<>();
        for (TableColumn column : TableExtract.columnsOfOids(table))
            oids.addAll(
                    ask(
                            source,
                            "SELECT oid FROM pg_largeobject_metadata WHERE oid IN (SELECT %s(%s) FROM %s)"
                                    .formatted(
                                            column.type().isArray() ? "unnest" : "",
                                            Identifiers.quote(column.name()),
                                            nameOf(table))));
        return oids;
    }

    private String constraint(IndexDefinition index) throws SQLException {
        return (keeps(index.name()) ? "CONSTRAINT " + Identifiers.quote(index.name()) + " " : "")
                + withBuckets(
                        ask(source, "SELECT pg_get_constraintdef(" + index.constraintOid() + ")")
                                .getFirst(),
                        index);
    }

    /// A constraint's definition lacks the options of its index. They precede `DEFERRABLE`.
    private static String withBuckets(String definition, IndexDefinition index) {
        if (!index.isSpread()) return definition;
        return new StringBuilder(definition)
                .insert(
                        definition.lastIndexOf(')') + 1,
                        " WITH (buckets = " + index.buckets() + ")")
                .toString();
    }

    private String creation(IndexDefinition index) throws SQLException {
        String names = (keeps(index.name()) ? Identifiers.quote(index.name()) : "") + " ON " + name;
        return INDEX.matcher(ask(source, "SELECT pg_get_indexdef(" + index.oid() + ")").getFirst())
                .replaceFirst("$1 " + Matcher.quoteReplacement(names) + " $2");
    }

    /// For the user to run, since other tables have moved on. A copy beside the table needs none.
    List<String> foreignKeysAndTriggers() throws SQLException {
        return name.equals(nameOf(table)) ? askAboutTable(FOREIGN_KEYS_AND_TRIGGERS) : List.of();
    }

    private SqlTableName nameOf(RelationDefinition relation) {
        return new SqlTableName(catalog.schema(relation.schemaOid()).name(), relation.name());
    }

    private static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    private List<String> askAboutTable(String query) throws SQLException {
        return ask(source, query.formatted(table.oid()));
    }

    static List<String> ask(ShellConnection connection, String query) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) values.add(rows.getString(1));
        }
        return values;
    }
}
