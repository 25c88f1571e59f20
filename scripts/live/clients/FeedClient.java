import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClientBuilder;
import io.capstan.client.net.Feed;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.request.FeedChange;
import io.capstan.core.time.HybridTime;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Writes to a table and checks its feed: every acknowledged put arrives once, in order per key, and
/// after no resolved time that covers it. Its arguments are the nodes. Each line of input is a round,
///
///     TABLE SECONDS PAUSE READER
///
/// in which 64 writers pause for PAUSE ms after each put; 0 SECONDS last until the next line.
/// READER is `none`, `follows`, `resumes` (a
/// new feed from the cursor's text every second) or `beside-stalled` (with 16 more feeds that take
/// nothing until the end). It answers `begun`, and then the puts per second and the 99th percentile
/// of the milliseconds from the start of a put to its delivery. The line `TABLE` only opens a feed.
public class FeedClient {
    static final int WRITERS = 64;
    static final int KEYS_PER_WRITER = 100;

    public static void main(String[] nodes) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        try (CapstanClient writing = connect(nodes);
                CapstanClient reading = connect(nodes)) {
            for (String line; (line = input.readLine()) != null; ) {
                String[] words = line.split(" ");
                if (words.length > 1) round(writing.table(words[0]), reading, words, input);
                else System.out.println("begun at " + reading.watch(words[0]).cursor().startTime());
            }
        }
    }

    static CapstanClient connect(String[] nodes) {
        ClientBuilder builder = CapstanClient.builder().deadline(Duration.ofSeconds(60));
        for (String node : nodes) builder.contact(node);
        return builder.build();
    }

    static void round(Table table, CapstanClient reading, String[] words, BufferedReader input) {
        int seconds = Integer.parseInt(words[1]);
        String kind = words[3];
        List<Follower> stalled = new ArrayList<>();
        while (kind.equals("beside-stalled") && stalled.size() < 16)
            stalled.add(new Follower(reading, table.name(), false));
        Follower follower =
                kind.equals("none") ? null : new Follower(reading, table.name(), kind.equals("resumes"));
        System.out.println("begun");
        long begunNanos = System.nanoTime();
        Writers load = new Writers(table, seconds > 0 ? seconds : 600, Integer.parseInt(words[2]));
        if (seconds == 0) Thread.ofPlatform().start(() -> load.endAtNextLine(input));
        if (follower != null) follower.readAllOf(load);
        load.done.join();
        if (!stalled.isEmpty()) stalled.removeLast().readAllOf(load);
        stalled.forEach(each -> each.feed.close());
        System.out.println(
                load.puts.get() * 1_000_000_000L / (load.endNanos - begunNanos) + " " + (follower == null ? "-" : follower.p99Millis()));
    }

    /// A writer's n-th put goes to its key n modulo KEYS_PER_WRITER.
    static class Writers {
        final AtomicLong puts = new AtomicLong();
        final AtomicLong lastStamp = new AtomicLong();
        final AtomicLong running = new AtomicLong(WRITERS);
        final CompletableFuture<Void> done = new CompletableFuture<>();
        final Table table;
        volatile long endNanos;
        final int pauseMillis;

        Writers(Table table, int seconds, int pauseMillis) {
            this.table = table;
            this.pauseMillis = pauseMillis;
            endNanos = System.nanoTime() + seconds * 1_000_000_000L;
            for (int writer = 0; writer < WRITERS; writer++) put(writer, 0);
        }

        void endAtNextLine(BufferedReader input) {
            input.lines().findFirst();
            endNanos = System.nanoTime();
        }

        void put(int writer, int number) {
            long now = System.nanoTime();
            if (now > endNanos) {
                if (running.decrementAndGet() == 0) done.complete(null);
                return;
            }
            Bytes key = Bytes.ofLong(writer * KEYS_PER_WRITER + number % KEYS_PER_WRITER);
            byte[] value = ByteBuffer.allocate(256).putLong(number).putLong(now).array();
            Runnable next = () -> put(writer, number + 1);
            table.putAsync(key, Bytes.wrap(value))
                    .whenComplete((answer, failure) -> {
                        if (failure != null) {
                            done.completeExceptionally(failure);
                            return;
                        }
                        puts.incrementAndGet();
                        lastStamp.accumulateAndGet(answer.stamp().value(), Math::max);
                        if (pauseMillis == 0) next.run();
                        else
                            CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS, Runnable::run)
                                    .execute(next);
                    });
        }
    }

    static class Follower {
        final CapstanClient client;
        final String table;
        final boolean resumes;
        final long[] expected = new long[WRITERS * KEYS_PER_WRITER];
        final long[] delaysByMillis = new long[60_000];
        HybridTime resolved = HybridTime.ZERO;
        long delivered;
        Feed feed;

        Follower(CapstanClient client, String table, boolean resumes) {
            this.client = client;
            this.table = table;
            this.resumes = resumes;
            Arrays.setAll(expected, key -> key % KEYS_PER_WRITER);
            feed = client.watch(table);
        }

        void readAllOf(Writers load) {
            long openedNanos = System.nanoTime();
            while (!load.done.isDone() || resolved.value() < load.lastStamp.get()) {
                FeedBatch batch = feed.next(Duration.ofSeconds(1));
                batch.changes().forEach(this::check);
                resolved = batch.resolved().orElseThrow();
                if (resumes && System.nanoTime() - openedNanos > 1_000_000_000L) {
                    feed.close();
                    FeedCursor stored = FeedCursor.parse(feed.cursor().toString());
                    feed = client.watch(table, FeedOptions.DEFAULT.withCursor(stored));
                    openedNanos = System.nanoTime();
                }
            }
            feed.close();
            load.done.join();
            if (delivered != load.puts.get())
                throw new AssertionError(delivered + " changes of " + load.puts + " puts");
        }

        void check(FeedChange change) {
            int key = (int) change.key().longAt(0);
            Bytes value = change.row().orElseThrow().value();
            if (value.longAt(0) != expected[key] || !change.time().isAfter(resolved))
                throw new AssertionError(change + " after " + resolved + ", not put " + expected[key]);
            expected[key] += KEYS_PER_WRITER;
            delivered++;
            long millis = (System.nanoTime() - value.longAt(8)) / 1_000_000;
            delaysByMillis[(int) Math.min(millis, delaysByMillis.length - 1)]++;
        }

        int p99Millis() {
            int millis = 0;
            for (long left = delivered * 99 / 100; left > 0; millis++) left -= delaysByMillis[millis];
            return millis;
        }
    }
}
