import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The client of vector-index.sh: `STEP HOSTS EMBEDDINGS ROWS FOLDER PID,..`. The processes are the server's, for their CPU time.
///
/// Wrong rows always fail a step. With `-Dlenient=true`, rows that a search misses are only counted. Figures go to the output, and to
/// `FOLDER/figures` as lines of a name, a tab and a value.
public class VectorIndex {
    private static final boolean LENIENT = Boolean.getBoolean("lenient");
    private static final Duration MEASURED = Duration.ofSeconds(Integer.getInteger("seconds", 10));
    private static final Duration LONGEST_OUTAGE = Duration.ofMinutes(2);
    private static final int CONNECTIONS = 4;
    private static final int BATCH_ROWS = 100;
    private static final int LIMIT = 10;
    private static final double LEAST_RECALL = 0.95;

    /// Servers add in other orders and precisions. Rows whose distances differ by less count as equally near.
    private static final double TOLERANCE = 2e-6;

    private static final String NEAREST = "SELECT id FROM passages ORDER BY embedding <=> ? LIMIT " + LIMIT;
    private static final String NEAREST_ON_SHELF = "SELECT id FROM passages WHERE shelf = ? ORDER BY embedding <=> ? LIMIT " + LIMIT;
    private static final String INSERT = "INSERT INTO passages VALUES (?, ?, ?) ON CONFLICT DO NOTHING RETURNING id";
    private static final String UPDATE = "UPDATE passages SET shelf = ?, embedding = ? WHERE id = ? RETURNING id";
    private static final String DELETE = "DELETE FROM passages WHERE id = ? RETURNING id";

    private final List<String> hosts;
    private final Passages passages;
    private final int rows;
    private final Path folder;
    private final List<Long> servers;

    private VectorIndex(String[] arguments) throws IOException {
        hosts = List.of(arguments[1].split(","));
        rows = Integer.parseInt(arguments[3]);
        folder = Path.of(arguments[4]);
        passages = new Passages(Path.of(arguments[2]), rows, folder.resolve("ids"));
        servers = Stream.of(arguments[5].split(",")).map(Long::valueOf).toList();
    }

    public static void main(String[] arguments) throws Exception {
        Locale.setDefault(Locale.ROOT);
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        var client = new VectorIndex(arguments);
        switch (arguments[0]) {
            case "load" -> client.load();
            case "recall" -> client.recall();
            case "measure" -> client.measure();
            case "write" -> client.write();
            case "compare" -> client.compare();
            case "build" -> client.build();
            default -> throw new IllegalArgumentException("no step is named " + arguments[0]);
        }
    }

    private void load() throws Exception {
        execute("CREATE EXTENSION vector");
        execute("CREATE TABLE passages (id int PRIMARY KEY, shelf int NOT NULL, embedding vector(384) NOT NULL)");
        execute("CREATE INDEX passages_nearest ON passages USING hnsw (embedding vector_cosine_ops)");
        var next = new AtomicInteger();
        Cost cost = inParallel(CONNECTIONS, number -> {
            try (var connection = connect(number);
                    var insert = connection.prepareStatement("INSERT INTO passages VALUES (?, ?, ?)")) {
                for (int first; (first = next.getAndAdd(BATCH_ROWS)) < rows; insert.executeBatch())
                    for (int id = first; id < Math.min(rows, first + BATCH_ROWS); id++)
                        bind(insert, id, Passages.shelf(id), passages.text(id)).addBatch();
            }
        });
        report("inserts into the index", cost.toString());
    }

    private void build() throws Exception {
        Cost cost = inParallel(1, _ -> execute("CREATE INDEX passages_again ON passages USING hnsw (embedding vector_cosine_ops)"));
        report("CREATE INDEX on the full table", cost.toString());
    }

    /// A query, and the distance of its true tenth row.
    private record Search(String sql, Object[] parameters, int query, boolean filtered, double tenthDistance) {}

    private record Quality(double recall, int shortAnswers, boolean indexed) {
        @Override
        public String toString() {
            String tooFew = shortAnswers > 0 ? ", " + shortAnswers + " short answers" : "";
            return "recall %.3f".formatted(recall) + tooFew + (indexed ? "" : ", no index");
        }
    }

    private List<Search> searches(boolean filtered) {
        return IntStream.range(0, Passages.QUERIES).mapToObj(number -> search(passages.query(number), filtered)).toList();
    }

    private Search search(int query, boolean filtered) {
        int shelf = Passages.shelf(query);
        float[] elements = passages.elements(query);
        double tenth =
                IntStream.range(0, rows)
                        .filter(embedding -> !filtered || Passages.shelf(embedding) == shelf)
                        .mapToDouble(embedding -> passages.distance(elements, embedding))
                        .sorted()
                        .toArray()[LIMIT - 1];
        return filtered
                ? new Search(NEAREST_ON_SHELF, new Object[] {shelf, passages.text(query)}, query, true, tenth)
                : new Search(NEAREST, new Object[] {passages.text(query)}, query, false, tenth);
    }

    /// With default settings.
    private void recall() throws Exception {
        String moment = Files.exists(folder.resolve("ids")) ? "after the writers, " : "after the inserts, ";
        boolean good = true;
        for (boolean filtered : List.of(false, true)) {
            List<Search> searches = searches(filtered);
            try (var connection = connect(0)) {
                Quality quality = quality(connection, searches);
                report(moment + name(filtered), quality.toString());
                for (String line : plan(connection, "EXPLAIN ANALYZE ", searches.getFirst()))
                    System.out.println("    " + line.replaceAll("\\[[^\\]]{100,}\\]", "[..]"));
                good &= quality.recall() >= LEAST_RECALL && quality.shortAnswers() == 0 && quality.indexed();
            }
        }
        if (!good && !LENIENT) throw new AssertionError("expected the index, ten rows, and a recall of " + LEAST_RECALL);
    }

    private Quality quality(Connection connection, List<Search> searches) throws SQLException {
        Map<Integer, Integer> embeddings = passages.embeddingsById();
        int hits = 0, shortAnswers = 0;
        for (Search search : searches) {
            List<Integer> ids = ids(connection, search.sql(), search.parameters());
            if (ids.size() > LIMIT || Set.copyOf(ids).size() < ids.size()) throw new AssertionError("too many or repeated rows: " + ids);
            if (ids.size() < LIMIT) shortAnswers++;
            double previous = 0;
            for (int id : ids) {
                Integer embedding = embeddings.get(id);
                if (embedding == null) throw new AssertionError("found the deleted row " + id);
                if (search.filtered() && Passages.shelf(embedding) != Passages.shelf(search.query()))
                    throw new AssertionError("found row " + id + " of another shelf");
                double distance = passages.distance(passages.elements(search.query()), embedding);
                if (distance < previous - TOLERANCE) throw new AssertionError("not sorted by distance: " + ids);
                if (distance <= search.tenthDistance() + TOLERANCE) hits++;
                previous = distance;
            }
        }
        boolean indexed = plan(connection, "EXPLAIN ", searches.getFirst()).toString().contains("Index Scan using passages_nearest ");
        return new Quality((double) hits / (LIMIT * searches.size()), shortAnswers, indexed);
    }

    private static List<String> plan(Connection connection, String explain, Search search) throws SQLException {
        return column(connection, explain + search.sql(), search.parameters());
    }

    private void measure() throws Exception {
        for (boolean filtered : List.of(false, true)) {
            List<Search> searches = searches(filtered);
            // Without it, pgvector filters only its first candidates, and so gives too few rows.
            String iteration = "SET hnsw.iterative_scan = " + (filtered ? "strict_order" : "off");
            repeat(searches, iteration, MEASURED.multipliedBy(3)); // warms caches and compilers
            for (int candidates : List.of(20, 40, 100, 200)) {
                String settings = iteration + "; SET hnsw.ef_search = " + candidates;
                try (var connection = connect(0, settings)) {
                    Quality quality = quality(connection, searches);
                    report("ef_search " + candidates + ", " + name(filtered), quality + ", " + repeat(searches, settings, MEASURED));
                }
            }
        }
    }

    private String repeat(List<Search> searches, String settings, Duration duration) throws Exception {
        var count = new AtomicInteger();
        Instant end = Instant.now().plus(duration);
        Cost cost = inParallel(CONNECTIONS, number -> {
            try (var connection = connect(number, settings)) {
                while (Instant.now().isBefore(end)) {
                    Search search = searches.get(count.getAndIncrement() % searches.size());
                    ids(connection, search.sql(), search.parameters());
                }
            }
        });
        return "%.0f/s, %.2f ms of CPU each".formatted(count.get() / cost.seconds(), 1000 * cost.cpuSeconds() / count.get());
    }

    private static String name(boolean filtered) {
        return filtered ? "one shelf" : "all rows";
    }

    /// Writes until the file `stop` exists. The file `rounds` grows by a byte with each round.
    private void write() throws Exception {
        var nextId = new AtomicInteger(rows);
        var misses = new AtomicInteger();
        var retries = new ConcurrentSkipListMap<String, Integer>();
        inParallel(CONNECTIONS, number -> {
            var random = new Random(number);
            try (var writer = new Session(number, retries);
                    var reader = new Session(number + 1, retries)) {
                while (!Files.exists(folder.resolve("stop"))) {
                    // Each writer has embeddings of its own.
                    int[] pair = random.ints(0, rows / CONNECTIONS).distinct().limit(2).map(i -> i * CONNECTIONS + number).toArray();
                    misses.addAndGet(writeRound(writer, reader, pair[0], pair[1], nextId.getAndIncrement()));
                    Files.write(folder.resolve("rounds"), new byte[1], StandardOpenOption.APPEND);
                }
            }
        });
        passages.saveIds();
        report("searches for a row just written", "%d of %d missed it".formatted(misses.get(), 2 * (nextId.get() - rows)));
        System.out.println("repeated statements, by SQLSTATE: " + retries);
    }

    /// Deletes the first embedding's row, moves that embedding to the second one's row, and inserts a row for the second. Another
    /// node searches after each write. Returns how many searches missed the row.
    private int writeRound(Session writer, Session reader, int first, int second, int newId) throws Exception {
        int deleted = passages.ids[first], updated = passages.ids[second];
        writer.run(DELETE, deleted);
        if (reader.run(NEAREST, passages.text(first)).contains(deleted)) throw new AssertionError("found the deleted row " + deleted);

        writer.run(UPDATE, Passages.shelf(first), passages.text(first), updated);
        passages.ids[first] = updated;
        int misses = misses(reader, first);

        writer.run(INSERT, newId, Passages.shelf(second), passages.text(second));
        passages.ids[second] = newId;
        return misses + misses(reader, second);
    }

    private int misses(Session reader, int embedding) throws Exception {
        int id = passages.ids[embedding];
        List<Integer> found = reader.run(NEAREST, passages.text(embedding));
        if (Set.copyOf(found).size() < found.size()) throw new AssertionError("repeated rows: " + found);
        if (found.contains(id) && found.size() == LIMIT) return 0;
        if (LENIENT) return 1;
        throw new AssertionError("row " + id + " was just written, but a search for its embedding found " + found);
    }

    /// Repeats a statement that a conflict or a node's death has ended. So statements must be idempotent.
    private final class Session implements AutoCloseable {
        private final int number;
        private final Map<String, Integer> retries;
        private Connection connection;

        Session(int number, Map<String, Integer> retries) throws SQLException {
            this.number = number;
            this.retries = retries;
            connection = connect(number);
        }

        List<Integer> run(String sql, Object... parameters) throws SQLException, InterruptedException {
            for (Instant end = Instant.now().plus(LONGEST_OUTAGE); ; Thread.sleep(200)) {
                try {
                    if (connection.isClosed()) connection = connect(number);
                    return ids(connection, sql, parameters);
                } catch (SQLException failure) {
                    String state = String.valueOf(failure.getSQLState());
                    if (!state.matches("(08|40|57)...") || Instant.now().isAfter(end)) throw failure;
                    retries.merge(state, 1, Integer::sum);
                }
            }
        }

        @Override
        public void close() throws SQLException {
            connection.close();
        }
    }

    /// Compares every row with what the writers left.
    private void compare() throws SQLException {
        Map<Integer, Integer> expected = passages.embeddingsById();
        try (var connection = connect(0);
                var select = connection.prepareStatement("SELECT id, shelf, vector_send(embedding) FROM passages")) {
            connection.setAutoCommit(false);
            select.setFetchSize(1000);
            for (ResultSet row = select.executeQuery(); row.next(); ) {
                Integer embedding = expected.remove(row.getInt(1));
                float[] elements = new float[Passages.DIMENSIONS];
                ByteBuffer.wrap(row.getBytes(3)).position(Integer.BYTES).asFloatBuffer().get(elements);
                if (embedding == null
                        || row.getInt(2) != Passages.shelf(embedding)
                        || !Arrays.equals(elements, passages.elements(embedding)))
                    throw new AssertionError("row " + row.getInt(1) + " is not as the writers left it");
            }
        }
        if (!expected.isEmpty())
            throw new AssertionError(expected.size() + " rows are lost, such as " + Collections.min(expected.keySet()));
    }

    /// Prefers the host with this number.
    private Connection connect(int number, String... settings) throws SQLException {
        List<String> order = new ArrayList<>(hosts);
        Collections.rotate(order, -number);
        String url = "jdbc:postgresql://" + String.join(",", order) + "/capstan?user=capstan&reWriteBatchedInserts=true";
        Connection connection = DriverManager.getConnection(url);
        try (var statement = connection.createStatement()) {
            for (String setting : settings) statement.execute(setting);
        }
        return connection;
    }

    private void execute(String sql) throws SQLException {
        connect(0, sql).close();
    }

    private static List<Integer> ids(Connection connection, String sql, Object... parameters) throws SQLException {
        return column(connection, sql, parameters).stream().map(Integer::valueOf).toList();
    }

    private static List<String> column(Connection connection, String sql, Object... parameters) throws SQLException {
        List<String> values = new ArrayList<>();
        try (var statement = connection.prepareStatement(sql)) {
            for (ResultSet row = bind(statement, parameters).executeQuery(); row.next(); ) values.add(row.getString(1));
        }
        return values;
    }

    /// A string is a vector, whose type the server infers.
    private static PreparedStatement bind(PreparedStatement statement, Object... parameters) throws SQLException {
        for (int i = 0; i < parameters.length; i++)
            statement.setObject(i + 1, parameters[i], parameters[i] instanceof String ? Types.OTHER : Types.INTEGER);
        return statement;
    }

    private interface Task {
        void run(int number) throws Exception;
    }

    private record Cost(double seconds, double cpuSeconds) {
        @Override
        public String toString() {
            return "%.1f s, %.1f s of CPU".formatted(seconds, cpuSeconds);
        }
    }

    private Cost inParallel(int count, Task task) throws InterruptedException, IOException {
        double cpuBefore = serverCpuSeconds();
        long began = System.nanoTime();
        List<Thread> threads = IntStream.range(0, count).mapToObj(number -> start(task, number)).toList();
        for (Thread thread : threads) thread.join();
        double seconds = (System.nanoTime() - began) / 1e9;
        Thread.sleep(200); // PostgreSQL's backends end meanwhile, so that none is counted twice or not at all
        return new Cost(seconds, serverCpuSeconds() - cpuBefore);
    }

    private static Thread start(Task task, int number) {
        return Thread.ofPlatform().start(() -> {
            try {
                task.run(number);
            } catch (Exception failure) {
                throw new IllegalStateException(failure);
            }
        });
    }

    /// Includes the servers' children, also those that have ended. Linux counts in hundredths of a second.
    private double serverCpuSeconds() throws IOException {
        long ticks = 0;
        for (ProcessHandle server : servers.stream().flatMap(pid -> ProcessHandle.of(pid).stream()).toList())
            for (ProcessHandle process : Stream.concat(Stream.of(server), server.descendants()).toList()) {
                try {
                    String[] fields = Files.readString(Path.of("/proc/" + process.pid() + "/stat")).replaceFirst(".*\\) ", "").split(" ");
                    for (int field = 11; field <= 14; field++) ticks += Long.parseLong(fields[field]);
                } catch (NoSuchFileException _) {
                    // It has just ended.
                }
            }
        return ticks / 100.0;
    }

    private void report(String name, String value) throws IOException {
        System.out.println(name + ": " + value);
        Files.writeString(folder.resolve("figures"), name + "\t" + value + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
