package io.capstan.acceptance.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.json.JsonFields;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A table of numbered boxes in each protocol, with an index by their shelf where the protocol has
/// indexes.
enum BoxTable {
    SQL,
    CQL,
    DYNAMODB,
    ETCD;

    static final String DYNAMODB_KEY =
            "'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'id','KeyType':'HASH'}]";
    static final String DYNAMODB_INDEX =
            "{'IndexName':'shelves','KeySchema':[{'AttributeName':'shelf','KeyType':'HASH'}], 'Projection':{'ProjectionType':'KEYS_ONLY'}}";
    private static final int SHELVES = 4;

    static void createAll(Gateways ports) {
        ports.node()
                .sql(
                        "CREATE TABLE boxes (id int PRIMARY KEY, shelf int); CREATE INDEX ON boxes (shelf)");
        ports.cql(
                "CREATE KEYSPACE store WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        ports.cql("CREATE TABLE store.boxes (id int PRIMARY KEY, shelf int)");
        ports.cql("CREATE INDEX ON store.boxes (shelf)");
        ports.dynamoDb(
                "CreateTable",
                "{'TableName':'boxes',%s,%s,'GlobalSecondaryIndexes':[%s]}"
                        .formatted(DYNAMODB_KEY, numberAttributes("id", "shelf"), DYNAMODB_INDEX));
        ETCD.put(ports, 0);
    }

    static String numberAttributes(String... names) {
        return "'AttributeDefinitions':"
                + Stream.of(names)
                        .map("{'AttributeName':'%s','AttributeType':'N'}"::formatted)
                        .toList();
    }

    static String item(int id, int shelf) {
        return "'Item':{'id':{'N':'%d'},'shelf':{'N':'%d'}}".formatted(id, shelf);
    }

    void put(Gateways ports, int id) {
        String values = " (id, shelf) VALUES (%d, %d)".formatted(id, id % SHELVES);
        switch (this) {
            case SQL -> ports.node().sql("INSERT INTO boxes" + values);
            case CQL -> ports.cql("INSERT INTO store.boxes" + values);
            case DYNAMODB ->
                    ports.dynamoDb(
                            "PutItem", "{'TableName':'boxes'," + item(id, id % SHELVES) + "}");
            case ETCD ->
                    ports.etcd(
                            "put",
                            "{'key':'%s','value':'%s'}",
                            "boxes/" + id,
                            Integer.toString(id));
        }
    }

    /// The numbers in the table, and those in its index.
    List<List<String>> listings(Gateways ports) {
        return switch (this) {
            case SQL -> selections("SELECT id FROM boxes", ports.node()::sql);
            case CQL -> selections("SELECT id FROM store.boxes", ports::cql);
            case DYNAMODB ->
                    List.of(
                            ports.scanIds("'TableName':'boxes','ConsistentRead':true"),
                            ports.scanIds("'TableName':'boxes','IndexName':'shelves'"));
            case ETCD ->
                    List.of(
                            etcdValues(
                                    ports.etcd(
                                            "range",
                                            "{'key':'%s','range_end':'%s'}",
                                            "boxes/",
                                            "boxes0")));
        };
    }

    private static List<List<String>> selections(String query, Function<String, List<String>> run) {
        return List.of(
                run.apply(query),
                IntStream.range(0, SHELVES)
                        .mapToObj(shelf -> run.apply(query + " WHERE shelf = " + shelf))
                        .flatMap(List::stream)
                        .toList());
    }

    private static List<String> etcdValues(String answer) {
        return JsonFields.objects(JsonFields.fields(answer), "kvs").stream()
                .map(row ->
                        new String(
                                Base64.getDecoder().decode(JsonFields.text(row, "value")), UTF_8))
                .toList();
    }
}
