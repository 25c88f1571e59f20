import static software.amazon.awssdk.enhanced.dynamodb.model.QueryConditional.keyEqualTo;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.enhanced.dynamodb.DynamoDbEnhancedClient;
import software.amazon.awssdk.enhanced.dynamodb.DynamoDbTable;
import software.amazon.awssdk.enhanced.dynamodb.TableSchema;
import software.amazon.awssdk.enhanced.dynamodb.extensions.annotations.DynamoDbVersionAttribute;
import software.amazon.awssdk.enhanced.dynamodb.mapper.annotations.DynamoDbBean;
import software.amazon.awssdk.enhanced.dynamodb.mapper.annotations.DynamoDbPartitionKey;
import software.amazon.awssdk.enhanced.dynamodb.mapper.annotations.DynamoDbSecondaryPartitionKey;
import software.amazon.awssdk.enhanced.dynamodb.mapper.annotations.DynamoDbSecondarySortKey;
import software.amazon.awssdk.enhanced.dynamodb.mapper.annotations.DynamoDbSortKey;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/// The Java SDK's enhanced client places orders in transactions with optimistic locking, and ships
/// them. The argument is the endpoint.
public final class Orders {
    private static final RetryStrategy UNTIL_THE_NODE_IS_BACK =
            AwsRetryStrategy.standardRetryStrategy().toBuilder()
                    .maxAttempts(200)
                    .circuitBreakerEnabled(false)
                    .backoffStrategy(BackoffStrategy.fixedDelay(Duration.ofSeconds(1)))
                    .build();

    @DynamoDbBean
    public static final class Order {
        private String customer = "ada";
        private Integer number;
        private Integer price;
        private String state;
        private Long version;

        @DynamoDbPartitionKey
        public String getCustomer() {
            return customer;
        }

        @DynamoDbSortKey
        @DynamoDbSecondarySortKey(indexNames = "byState")
        public Integer getNumber() {
            return number;
        }

        @DynamoDbSecondarySortKey(indexNames = "byPrice")
        public Integer getPrice() {
            return price;
        }

        @DynamoDbSecondaryPartitionKey(indexNames = "byState")
        public String getState() {
            return state;
        }

        @DynamoDbVersionAttribute
        public Long getVersion() {
            return version;
        }

        public void setCustomer(String value) {
            customer = value;
        }

        public void setNumber(Integer value) {
            number = value;
        }

        public void setPrice(Integer value) {
            price = value;
        }

        public void setState(String value) {
            state = value;
        }

        public void setVersion(Long value) {
            version = value;
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        URI endpoint = URI.create(arguments[0]);
        DynamoDbClient client =
                DynamoDbClient.builder()
                        .endpointOverride(endpoint)
                        .httpClient(UrlConnectionHttpClient.create())
                        .overrideConfiguration(configuration ->
                                configuration.retryStrategy(UNTIL_THE_NODE_IS_BACK))
                        .build();
        DynamoDbEnhancedClient enhanced =
                DynamoDbEnhancedClient.builder().dynamoDbClient(client).build();
        DynamoDbTable<Order> orders = enhanced.table("orders", TableSchema.fromBean(Order.class));
        orders.createTable();
        client.waiter().waitUntilTableExists(table -> table.tableName("orders"));
        String stream =
                client.updateTable(table ->
                                table.tableName("orders")
                                        .streamSpecification(enabled ->
                                                enabled.streamEnabled(true)
                                                        .streamViewType(StreamViewType.KEYS_ONLY)))
                        .tableDescription()
                        .latestStreamArn();
        orders.putItem(order(0));

        int placed = 0;
        while (!Files.exists(Path.of("stop"))) {
            Order order = order(++placed);
            order.setPrice(-placed);
            order.setState("placed");
            Order summary = read(orders, 0);
            enhanced.transactWriteItems(transaction ->
                    transaction.addPutItem(orders, order).addUpdateItem(orders, summary));
            ship(orders, read(orders, placed));
            System.out.println("order " + placed);
            Thread.sleep(100);
        }

        List<Integer> numbers = IntStream.rangeClosed(1, placed).boxed().toList();
        expect("the summary's version", read(orders, 0).getVersion(), placed + 1L);
        expect("the global index", numbersIn(orders, "byState", "shipped"), numbers);
        expect("orders that are not shipped", numbersIn(orders, "byState", "placed"), List.of());
        expect("the local index", numbersIn(orders, "byPrice", "ada"), numbers.reversed());
        expect("the stream", records(endpoint, stream), 1 + 3 * placed);
        orders.deleteTable();
        System.out.println(placed + " orders, in both indexes and the stream");
    }

    private static Order order(int number) {
        Order order = new Order();
        order.setNumber(number);
        return order;
    }

    private static Order read(DynamoDbTable<Order> orders, int number) {
        return orders.getItem(get -> get.key(orders.keyFrom(order(number))).consistentRead(true));
    }

    /// If an answer was lost, the SDK's repetition meets the version that its first attempt wrote.
    private static void ship(DynamoDbTable<Order> orders, Order order) {
        order.setState("shipped");
        try {
            orders.updateItem(order);
        } catch (ConditionalCheckFailedException repeated) {
            expect("a repeated update", read(orders, order.getNumber()).getState(), "shipped");
        }
    }

    private static List<Integer> numbersIn(
            DynamoDbTable<Order> orders, String index, String partition) {
        return orders
                .index(index)
                .query(query ->
                        query.queryConditional(keyEqualTo(key -> key.partitionValue(partition)))
                                .limit(25))
                .stream()
                .flatMap(page -> page.items().stream())
                .map(Order::getNumber)
                .toList();
    }

    private static int records(URI endpoint, String stream) {
        DynamoDbStreamsClient streams =
                DynamoDbStreamsClient.builder()
                        .endpointOverride(endpoint)
                        .httpClient(UrlConnectionHttpClient.create())
                        .build();
        int records = 0;
        for (var shard :
                streams.describeStream(describe -> describe.streamArn(stream))
                        .streamDescription()
                        .shards()) {
            String[] iterator = {
                streams.getShardIterator(get ->
                                get.streamArn(stream)
                                        .shardId(shard.shardId())
                                        .shardIteratorType(ShardIteratorType.TRIM_HORIZON))
                        .shardIterator()
            };
            for (int found = 1; found > 0; records += found) {
                var page = streams.getRecords(get -> get.shardIterator(iterator[0]));
                found = page.records().size();
                iterator[0] = page.nextShardIterator();
            }
        }
        return records;
    }

    private static void expect(String what, Object actual, Object wanted) {
        if (!wanted.equals(actual))
            throw new AssertionError(what + ": " + actual + " instead of " + wanted);
    }
}
