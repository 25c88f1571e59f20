package io.capstan.cql.ddl;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.ddl.SchemaChange.Target;
import io.capstan.cql.ddl.SchemaChange.Verb;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.KeyspaceCodec;
import io.capstan.cql.schema.Schema;
import io.capstan.cql.schema.Table;
import io.capstan.cql.syntax.Definition;
import io.capstan.cql.syntax.Definition.*;
import io.capstan.cql.syntax.QualifiedName;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Applies a [Definition] to a schema, and itself those of keyspaces.
public final class Definitions {
    private static final Pattern NAME = Pattern.compile("\\w+");
    private static final int MAX_KEYSPACE_NAME = 48;
    static final int MAX_TABLE_NAME = 222;
    private static final String LOCATOR = "org.apache.cassandra.locator.";

    private static final String FACTOR = "replication_factor";

    private final Schema schema;
    private final List<String> dataCenters;
    private final Bytes newId;

    /// `newId` is a random UUID for a table or index, if one is created.
    public Definitions(Schema schema, List<String> dataCenters, Bytes newId) {
        this.schema = schema;
        this.dataCenters = dataCenters;
        this.newId = newId;
    }

    /// The keyspace that the statement is about.
    public static QualifiedName subject(Definition definition) {
        return switch (definition) {
            case CreateKeyspace it -> new QualifiedName(it.name(), "");
            case AlterKeyspace it -> new QualifiedName(it.name(), "");
            case DropKeyspace it -> new QualifiedName(it.name(), "");
            case CreateTable it -> it.name();
            case AlterTable it -> it.name();
            case DropTable it -> it.name();
            case CreateType it -> new QualifiedName(it.name().keyspace(), "");
            case AlterType it -> new QualifiedName(it.name().keyspace(), "");
            case DropType it -> new QualifiedName(it.name().keyspace(), "");
            case CreateIndex it -> it.table();
            case DropAbsent it -> it.name();
            case DropIndex it -> new QualifiedName(it.name().keyspace(), "");
        };
    }

    /// Null if the statement changes nothing. A new table has no storage yet.
    public @Nullable SchemaChange apply(Definition definition) {
        String name = subject(definition).requireKeyspace();
        Keyspace before = schema.keyspace(name);
        SchemaChange change = change(definition, name, before);
        if (change == null || before == null || change.after() == null) return change;
        return KeyspaceCodec.encode(before).equals(KeyspaceCodec.encode(change.after()))
                ? null
                : change;
    }

    private @Nullable SchemaChange change(
            Definition definition, String name, @Nullable Keyspace keyspace) {
        return switch (definition) {
            case CreateKeyspace it -> createKeyspace(it, keyspace != null);
            case AlterKeyspace it ->
                    keyspace == null
                            ? missing(it.lenient(), "Keyspace", name)
                            : alterKeyspace(it, keyspace);
            case DropKeyspace it ->
                    keyspace == null
                            ? missing(it.lenient(), "Keyspace", name)
                            : new SchemaChange(Verb.DROPPED, Target.KEYSPACE, name, "", null);
            case CreateTable it ->
                    keyspace == null
                            ? missing(false, "Keyspace", name)
                            : TableCreation.apply(it, keyspace, newId);
            case AlterTable it ->
                    onTable(
                            it.name(),
                            it.lenient(),
                            (parent, table) ->
                                    SchemaChange.updated(
                                            parent,
                                            TableAlteration.apply(it.alteration(), parent, table)));
            case DropTable it ->
                    onTable(
                            it.name(),
                            it.lenient(),
                            (parent, table) ->
                                    SchemaChange.of(
                                            Verb.DROPPED,
                                            Target.TABLE,
                                            table.name(),
                                            parent.withoutTable(table.name())));
            case CreateType it ->
                    keyspace == null
                            ? missing(false, "Keyspace", name)
                            : UserTypes.create(it, keyspace);
            case AlterType it -> UserTypes.alter(it, keyspace);
            case DropType it -> UserTypes.drop(it, keyspace);
            case CreateIndex it ->
                    keyspace == null
                            ? missing(false, "Keyspace", name)
                            : Indexes.create(it, keyspace, newId);
            case DropAbsent _ -> null;
            case DropIndex it -> Indexes.drop(it, keyspace);
        };
    }

    private @Nullable SchemaChange onTable(
            QualifiedName name, boolean lenient, BiFunction<Keyspace, Table, SchemaChange> change) {
        Keyspace keyspace = schema.keyspace(name.requireKeyspace());
        Table table = keyspace == null ? null : keyspace.tables().get(name.name());
        return keyspace == null || table == null
                ? missing(lenient, "Table", name)
                : change.apply(keyspace, table);
    }

    static @Nullable SchemaChange missing(boolean lenient, String kind, Object name) {
        check(lenient, "{} '{}' doesn't exist", kind, name);
        return null;
    }

    static CqlException alreadyExists(String keyspace, String table) {
        String text =
                table.isEmpty()
                        ? "Cannot add existing keyspace \"" + keyspace + "\""
                        : "Cannot add already existing table \""
                                + table
                                + "\" to keyspace \""
                                + keyspace
                                + "\"";
        return new CqlException(
                ErrorKind.ALREADY_EXISTS,
                text,
                new BodyWriter().string(keyspace).string(table).toBytes());
    }

    static boolean isValidName(String name) {
        return name.length() <= MAX_TABLE_NAME && NAME.matcher(name).matches();
    }

    private @Nullable SchemaChange createKeyspace(CreateKeyspace statement, boolean exists) {
        String name = statement.name();
        check(
                name.length() <= MAX_KEYSPACE_NAME,
                "Keyspace name must not be more than {} characters long (got {} characters for \"{}\")",
                MAX_KEYSPACE_NAME,
                name.length(),
                name);
        check(
                isValidName(name),
                "Keyspace name must not be empty and must contain alphanumeric or underscore characters only (got \"{}\")",
                name);
        Keyspace created =
                configure(
                        new Keyspace(name, new TreeMap<>(), true, new TreeMap<>(), new TreeMap<>()),
                        statement.properties());
        if (created.replication().isEmpty())
            throw invalid("Missing mandatory option 'replication'");
        if (exists && !statement.lenient()) throw alreadyExists(name, "");
        return exists ? null : SchemaChange.of(Verb.CREATED, Target.KEYSPACE, "", created);
    }

    private SchemaChange alterKeyspace(AlterKeyspace statement, Keyspace keyspace) {
        return SchemaChange.of(
                Verb.UPDATED, Target.KEYSPACE, "", configure(keyspace, statement.properties()));
    }

    private Keyspace configure(Keyspace keyspace, Map<String, Property> properties) {
        SortedMap<String, String> replication = keyspace.replication();
        boolean durable = keyspace.durableWrites();
        for (var property : properties.entrySet()) {
            switch (property.getKey()) {
                case "replication" ->
                        replication =
                                replication(
                                        keyspace,
                                        Options.entries(property.getKey(), property.getValue()));
                case "durable_writes" ->
                        durable =
                                Options.isTrue(
                                        Options.text(property.getKey(), property.getValue()));
                default -> throw CqlException.syntax("Unknown property '{}'", property.getKey());
            }
        }
        return new Keyspace(
                keyspace.name(), replication, durable, keyspace.types(), keyspace.tables());
    }

    private SortedMap<String, String> replication(Keyspace keyspace, Map<String, String> given) {
        var options = new TreeMap<>(given);
        String strategy = options.remove("class");
        if (strategy == null)
            throw CqlException.configuration("Missing replication strategy class");
        if (!strategy.contains(".")) strategy = LOCATOR + strategy;
        boolean simple = strategy.equals(LOCATOR + "SimpleStrategy");
        if (!simple && !strategy.equals(LOCATOR + "NetworkTopologyStrategy"))
            throw CqlException.configuration(
                    "Unable to find replication strategy class '{}'", strategy);
        if (simple) options.putIfAbsent(FACTOR, keyspace.replication().getOrDefault(FACTOR, "1"));
        else expandFactor(options, keyspace.replication());
        for (var option : options.entrySet()) {
            if (simple ? !option.getKey().equals(FACTOR) : !dataCenters.contains(option.getKey())) {
                throw CqlException.configuration(
                        "Unrecognized strategy option {"
                                + option.getKey()
                                + "} passed to {} for keyspace {}",
                        strategy.substring(LOCATOR.length()),
                        keyspace.name());
            }
            if (!option.getValue().matches("-?\\d{1,6}"))
                throw CqlException.configuration("For input string: \"{}\"", option.getValue());
            if (option.getValue().startsWith("-"))
                throw CqlException.configuration(
                        "Replication factor must be non-negative, found {}", option.getValue());
        }
        options.put("class", strategy);
        return options;
    }

    /// A factor for all data centres applies only to those that had none. A statement without any
    /// number keeps the previous ones.
    private void expandFactor(
            SortedMap<String, String> options, SortedMap<String, String> previous) {
        String everywhere =
                options.isEmpty() ? previous.getOrDefault(FACTOR, "1") : options.remove(FACTOR);
        if (everywhere != null) {
            previous.forEach(options::putIfAbsent);
            options.keySet().removeAll(List.of("class", FACTOR));
            for (String dataCenter : dataCenters) options.putIfAbsent(dataCenter, everywhere);
        }
        options.values().removeIf("0"::equals);
        if (options.isEmpty())
            throw CqlException.configuration(
                    "Configuration for at least one datacenter must be present");
    }
}
