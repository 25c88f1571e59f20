import static java.nio.charset.StandardCharsets.US_ASCII;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;

/// The sessions of SqlLargeValuesIT. Each replaces the value of its row, as text or as bytes, and reads its neighbour's.
public class LargeValuesClient {
    private static final int BYTES = 30_000_000;
    private static final int MAX_ATTEMPTS = 60;
    private static final Map<String, Integer> counts = new ConcurrentSkipListMap<>();

    private static String url;
    private static AtomicIntegerArray acknowledged;

    private interface Step {
        String run(Connection connection) throws SQLException;
    }

    public static void main(String[] arguments) throws InterruptedException {
        url = arguments[0] + "?user=capstan&loadBalanceHosts=true";
        int sessions = Integer.parseInt(arguments[1]);
        acknowledged = new AtomicIntegerArray(sessions);
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        long began = System.nanoTime();
        List<Thread> threads = new ArrayList<>();
        for (int session = 0; session < sessions; session++) {
            int id = session;
            threads.add(Thread.ofPlatform().start(() -> {
                while (acknowledged.get(id) < Integer.parseInt(arguments[2])) {
                    repeat(connection -> write(connection, id));
                    repeat(connection -> read(connection, (id + 1) % sessions));
                }
                repeat(connection -> read(connection, id));
            }));
        }
        for (Thread thread : threads) thread.join();
        System.out.println(counts + " in " + (System.nanoTime() - began) / 1_000_000_000 + " s");
    }

    /// Only a lost connection, a conflict, a missing leader and a lack of resources are repeated.
    private static void repeat(Step step) {
        for (int attempt = 1; ; attempt++) {
            try (Connection connection = DriverManager.getConnection(url)) {
                counts.merge(step.run(connection), 1, Integer::sum);
                return;
            } catch (SQLException failure) {
                if (attempt == MAX_ATTEMPTS || !failure.getSQLState().matches("08...|40001|57P03|53[02]00"))
                    throw new AssertionError(failure);
                System.err.println(failure.getMessage());
                counts.merge("error " + failure.getSQLState(), 1, Integer::sum);
                LockSupport.parkNanos(1_000_000_000);
            }
        }
    }

    private static String write(Connection connection, int id) throws SQLException {
        int edition = acknowledged.get(id) + 1;
        var insert = connection.prepareStatement("insert into parcels values (?, ?, ?, ?) on conflict (id)"
                + " do update set edition = excluded.edition, bytes = excluded.bytes, words = excluded.words");
        insert.setInt(1, id);
        insert.setInt(2, edition);
        insert.setBytes(3, id % 2 == 0 ? content(id, edition) : null);
        insert.setString(4, id % 2 == 0 ? null : new String(content(id, edition), US_ASCII));
        insert.executeUpdate();
        acknowledged.set(id, edition);
        return "written";
    }

    private static String read(Connection connection, int id) throws SQLException {
        int least = acknowledged.get(id);
        var row = connection.createStatement().executeQuery("select edition, bytes, words from parcels where id = " + id);
        int edition = row.next() ? row.getInt(1) : 0;
        if (edition < least) throw new AssertionError("row " + id + " has lost edition " + least);
        if (edition == 0) return "absent";
        if (Arrays.equals(row.getBytes(2 + id % 2), content(id, edition))) return "whole";
        throw new AssertionError("edition " + edition + " of row " + id + " is not whole");
    }

    private static byte[] content(int id, int edition) {
        byte[] bytes = new byte[BYTES];
        new SplittableRandom(1000L * id + edition).nextBytes(bytes);
        for (int i = 0; i < BYTES; i++) bytes[i] = (byte) ('0' + (bytes[i] & 63));
        return bytes;
    }
}
