import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;

/// The load of `dynamodb.sh`: plain HTTP/1.1, since an SDK would need more processor time than the
/// nodes. Arguments: rounds, seconds, ports.
public final class DynamoLoad {
    private static final int CONNECTIONS = 64;
    private static final LongAdder ADDED = new LongAdder();

    private record Connection(Socket socket, InputStream in) {
        static Connection to(int port) throws IOException {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(30_000);
            return new Connection(socket, new BufferedInputStream(socket.getInputStream()));
        }

        String call(String operation, String members) throws IOException {
            String body = "{\"TableName\":\"bench\"," + members.replace('\'', '"') + "}";
            socket.getOutputStream()
                    .write(
                            ("POST / HTTP/1.1\r\nhost: localhost\r\nx-amz-target: DynamoDB_20120810."
                                            + operation
                                            + "\r\ncontent-length: "
                                            + body.length()
                                            + "\r\n\r\n"
                                            + body)
                                    .getBytes(US_ASCII));
            String status = line();
            int length = 0;
            for (String field = line(); !field.isEmpty(); field = line())
                if (field.regionMatches(true, 0, "content-length:", 0, 15))
                    length = Integer.parseInt(field.substring(15).strip());
            String answer = new String(in.readNBytes(length), US_ASCII);
            if (!status.contains(" 200")) throw new IOException(operation + ": " + answer);
            return answer;
        }

        private String line() throws IOException {
            StringBuilder line = new StringBuilder();
            for (int c = in.read(); c != '\n' && c >= 0; c = in.read()) line.append((char) c);
            return line.toString().strip();
        }

        void run(String cell) throws IOException {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            String key = "'id':{'S':'" + random.nextInt(10_000) + "'}";
            switch (cell) {
                case "put" ->
                        call(
                                "PutItem",
                                "'Item':{"
                                        + key
                                        + ",'v':{'S':'"
                                        + Long.toHexString(random.nextLong()).repeat(6)
                                        + "'}}");
                case "get" -> call("GetItem", "'Key':{" + key + "},'ConsistentRead':true");
                default -> {
                    call(
                            "UpdateItem",
                            "'Key':{'id':{'S':'counter'}},'UpdateExpression':'ADD n :one','ExpressionAttributeValues':{':one':{'N':'1'}}");
                    ADDED.increment();
                }
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        int[] numbers = Arrays.stream(arguments).mapToInt(Integer::parseInt).toArray();
        List<Connection> connections = new ArrayList<>();
        for (int i = 0; i < CONNECTIONS; i++)
            connections.add(Connection.to(numbers[2 + i % (numbers.length - 2)]));
        connections
                .getFirst()
                .call(
                        "CreateTable",
                        "'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],"
                                + "'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}]");
        Map<String, List<Long>> rates = new TreeMap<>();
        for (int round = 0; round < numbers[0]; round++) {
            for (String cell : List.of("put", "counter", "get")) {
                rate(connections, cell, numbers[1]);
                rates.computeIfAbsent(cell, _ -> new ArrayList<>())
                        .add(rate(connections, cell, numbers[1]));
            }
        }
        String counter =
                connections
                        .getFirst()
                        .call("GetItem", "'Key':{'id':{'S':'counter'}},'ConsistentRead':true");
        if (!counter.contains("\"" + ADDED + "\""))
            throw new AssertionError(ADDED + " additions have given " + counter);
        rates.forEach((cell, each) ->
                System.out.printf(
                        "%-8s %7d a second, the median of %s%n", cell, median(each), each));
        System.out.printf(
                "counter / put: %.2f%n",
                (double) median(rates.get("counter")) / median(rates.get("put")));
    }

    private static long rate(List<Connection> connections, String cell, int seconds)
            throws Exception {
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        long done = 0;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Long> each :
                    threads.invokeAll(
                            connections.stream()
                                    .<Callable<Long>>map(connection ->
                                            () -> {
                                                long calls = 0;
                                                for (; System.nanoTime() < end; calls++)
                                                    connection.run(cell);
                                                return calls;
                                            })
                                    .toList())) done += each.get();
        }
        return done / seconds;
    }

    private static long median(List<Long> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
