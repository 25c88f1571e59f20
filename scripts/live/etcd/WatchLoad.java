import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// Holds watchers with jetcd, puts their keys at a fixed rate, and times each event from when its
/// put was due. Arguments: PORTS WATCHERS KEYS PUTS_PER_SECOND WARM_SECONDS COUNT_SECONDS. Prints
/// events a second, p50 and p99 in milliseconds, and how many events are missing.
public class WatchLoad {
    public static void main(String[] arguments) throws Exception {
        List<Client> clients =
                Stream.of(arguments[0].split(" "))
                        .map(port -> Client.builder().endpoints("http://127.0.0.1:" + port).build())
                        .toList();
        int[] numbers = Stream.of(arguments).skip(1).mapToInt(Integer::parseInt).toArray();
        int keys = numbers[1],
                watchers = numbers[0] / keys * keys,
                rate = numbers[2],
                warm = numbers[3],
                seconds = numbers[4];
        long[] delays = new long[rate * seconds * (watchers / keys)];
        AtomicInteger arrived = new AtomicInteger();
        Semaphore creations = new Semaphore(100);
        for (int i = 0; i < watchers; i++) {
            if (!creations.tryAcquire(60, SECONDS)) System.exit(1);
            Watch.Listener listener =
                    Watch.listener(response -> {
                        if (response.isCreatedNotify()) creations.release();
                        for (var event : response.getEvents()) {
                            long due =
                                    ByteBuffer.wrap(event.getKeyValue().getValue().getBytes())
                                            .getLong();
                            if (due != 0)
                                delays[arrived.getAndIncrement()] = System.nanoTime() - due;
                        }
                    });
            clients.get(i % clients.size())
                    .getWatchClient()
                    .watch(
                            key(i % keys),
                            WatchOption.builder().withCreateNotify(true).build(),
                            listener);
        }
        if (!creations.tryAcquire(100, 60, SECONDS)) System.exit(1);
        long start = System.nanoTime();
        for (int i = 0; i < rate * (warm + seconds); i++) {
            long due = start + i * 1_000_000_000L / rate;
            while (System.nanoTime() < due) LockSupport.parkNanos(due - System.nanoTime());
            byte[] value = ByteBuffer.allocate(256).putLong(i < rate * warm ? 0 : due).array();
            clients.get(i % clients.size())
                    .getKVClient()
                    .put(key(i % keys), ByteSequence.from(value));
        }
        for (int wait = 0; wait < 300 && arrived.get() < delays.length; wait++) Thread.sleep(100);
        int count = arrived.get();
        Arrays.sort(delays, 0, count);
        System.out.println(
                count / seconds
                        + " "
                        + delays[count / 2] / 1e6
                        + " "
                        + delays[(int) (count * 0.99)] / 1e6
                        + " "
                        + (delays.length - count));
        System.exit(0);
    }

    static ByteSequence key(int number) {
        return ByteSequence.from("watched/" + number, UTF_8);
    }
}
