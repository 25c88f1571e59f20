import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClientBuilder;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes through one handle while its table is copied, and in the end compares the table with what
 * was acknowledged. Each writer adds rows, deletes some, and counts one row up and reads it back.
 * It compiles against every released client.
 *
 * <p>Arguments: a folder, the table, and HOST:PORT of the nodes. When the folder has a file {@code
 * report}, it prints the longest pause since the last one; a file {@code enough} ends it.
 */
public class CopiedTableClient {
    private static final int WRITERS = 4;
    private static final Bytes DELETED = Bytes.utf8("deleted");

    private static final Map<Bytes, Bytes> acknowledged = new ConcurrentHashMap<>();
    private static final AtomicLong longestNanos = new AtomicLong();
    private static final AtomicInteger writes = new AtomicInteger();
    private static final AtomicInteger unknown = new AtomicInteger();

    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> fail(failure.getMessage()));
        ClientBuilder builder = CapstanClient.builder().deadline(Duration.ofSeconds(30));
        for (int i = 2; i < arguments.length; i++) builder.contact(arguments[i]);
        Path enough = Path.of(arguments[0], "enough");
        try (CapstanClient client = builder.build()) {
            Table table = client.table(arguments[1]);
            List<Thread> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                String name = "w" + i;
                writers.add(Thread.ofPlatform().start(() -> write(table, name, enough)));
            }
            for (; !Files.exists(enough); Thread.sleep(20))
                if (Files.deleteIfExists(Path.of(arguments[0], "report")))
                    System.out.printf(
                            "%d writes, %d of unknown outcome, longest pause %d ms%n",
                            writes.getAndSet(0),
                            unknown.getAndSet(0),
                            longestNanos.getAndSet(0) / 1_000_000);
            for (Thread writer : writers) writer.join();
            compare(table);
        }
    }

    private static void write(Table table, String name, Path enough) {
        Bytes counter = Bytes.utf8(name);
        for (int round = 0; !Files.exists(enough); round++) {
            Bytes value = Bytes.utf8(Integer.toString(round));
            write(table, Bytes.utf8(name + "/" + round), value);
            if (round % 4 == 3) write(table, Bytes.utf8(name + "/" + (round / 2)), DELETED);
            if (write(table, counter, value)
                    && !table.get(counter).orElseThrow().value().equals(value))
                fail(name + " does not read its own write " + round);
            LockSupport.parkNanos(5_000_000);
        }
    }

    private static boolean write(Table table, Bytes key, Bytes value) {
        long start = System.nanoTime();
        acknowledged.remove(key);
        try {
            if (value.equals(DELETED)) table.delete(key);
            else table.put(key, value);
            acknowledged.put(key, value);
            writes.incrementAndGet();
            return true;
        } catch (CapstanException failure) {
            if (!failure.isUnknown()) throw failure;
            unknown.incrementAndGet();
            return false;
        } finally {
            longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
        }
    }

    private static void compare(Table table) {
        Map<Bytes, Bytes> there = new HashMap<>();
        table.scan(Bytes.EMPTY, Bytes.EMPTY, row -> there.put(row.key(), row.value()));
        acknowledged.forEach((key, value) -> {
            if (!there.getOrDefault(key, DELETED).equals(value))
                fail(key + " is " + there.get(key) + ", not " + value);
        });
        System.out.println("all kept: " + acknowledged.size() + " keys");
    }

    private static void fail(String why) {
        System.out.println("failed: " + why);
        Runtime.getRuntime().halt(1);
    }
}
