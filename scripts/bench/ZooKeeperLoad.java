import java.util.Arrays;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/// Keeps 64 calls in flight on eight sessions, which are spread over the servers.
/// Arguments: ADDRESSES set|get WARM-SECONDS SECONDS. Prints the calls in all, the calls a second, p50 and p99 in ms, and the errors.
final class ZooKeeperLoad {
    private static final int SESSIONS = 8;
    private static final int CALLS_PER_SESSION = 8;
    private static final int NODES = 10_000;
    private static final byte[] VALUE = new byte[256];

    private final ConcurrentLinkedQueue<Long> nanos = new ConcurrentLinkedQueue<>();
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong errors = new AtomicLong();
    private volatile boolean isCounting;

    void main(String[] arguments) throws Exception {
        String[] servers = arguments[0].split(",");
        for (int i = 0; i < SESSIONS; i++) {
            var session = new ZooKeeper(servers[i % servers.length], 30_000, _ -> {});
            if (session.exists("/n0", false) == null) createNodes(session);
            for (int call = 0; call < CALLS_PER_SESSION; call++) send(session, arguments[1].equals("set"));
        }
        Thread.sleep(1_000 * Long.parseLong(arguments[2]));
        isCounting = true;
        long seconds = Long.parseLong(arguments[3]);
        Thread.sleep(1_000 * seconds);
        isCounting = false;
        Long[] sorted = nanos.toArray(Long[]::new);
        Arrays.sort(sorted);
        IO.println(calls + " " + sorted.length / seconds + " " + sorted[sorted.length / 2] / 1e6 + " "
                + sorted[sorted.length - 1 - sorted.length / 100] / 1e6 + " " + errors);
    }

    private static void createNodes(ZooKeeper session) throws Exception {
        for (int node = 0; node < NODES; node++)
            session.create("/n" + node, VALUE, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, (_, _, _, _) -> {}, null);
        session.exists("/", false);
    }

    private void send(ZooKeeper session, boolean writes) {
        String path = "/n" + ThreadLocalRandom.current().nextInt(NODES);
        long start = System.nanoTime();
        if (writes) session.setData(path, VALUE, -1, (code, _, _, _) -> answered(session, true, code, start), null);
        else session.getData(path, false, (code, _, _, _, _) -> answered(session, false, code, start), null);
    }

    private void answered(ZooKeeper session, boolean writes, int code, long start) {
        calls.incrementAndGet();
        if (isCounting && code != 0) errors.incrementAndGet();
        else if (isCounting) nanos.add(System.nanoTime() - start);
        send(session, writes);
    }
}
