import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;

/// Six sessions contend for a mutex and a latch, and cache what the mutex's holders write.
final class Recipes {
    private static final int SESSION_MILLIS = 15_000;
    private static final AtomicInteger holders = new AtomicInteger();
    private static final AtomicInteger turns = new AtomicInteger();
    private static final AtomicInteger reconnections = new AtomicInteger();
    private static volatile boolean isOver;

    static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> fail(failure));
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < 6; i++) members.add(new Member(arguments[0]));
        Callable<Long> leaders = () -> members.stream().filter(each -> each.latch.hasLeadership()).count();
        await("a leader", () -> leaders.call() == 1);
        for (int kills = 0; kills < 3 || reconnections.get() == 0; kills++) {
            Member leader = members.stream().filter(each -> each.latch.hasLeadership()).findAny().orElseThrow();
            Path wish = Files.createFile(Path.of("kill"));
            int before = turns.get();
            await("the kill", () -> {
                for (Member each : members) require(each == leader || !each.latch.hasLeadership(), "a second leader");
                return !Files.exists(wish);
            });
            int after = turns.get();
            await("further turns", () -> turns.get() > after + 30);
            await("the same leader", leader.latch::hasLeadership);
            leader.latch.close();
            leader.enterElection();
            await("the next leader", () -> leaders.call() == 1);
            System.out.println(after - before + " turns at the mutex during the kill");
        }
        // A session that nobody renews would end by then.
        Thread.sleep(SESSION_MILLIS + 5000);
        isOver = true;
        for (Member each : members) each.contender.join();
        for (Member each : members) {
            await("an equal cache", each::hasEqualCache);
            require(each.session == each.session(), "a session was replaced");
        }
        System.out.println(turns + " turns, " + reconnections + " reconnections, no session expired");
        System.exit(0);
    }

    private static final class Member {
        final CuratorFramework client;
        final CuratorCache cache;
        final long session;
        final Thread contender;
        LeaderLatch latch;

        Member(String ensemble) throws Exception {
            client = CuratorFrameworkFactory.newClient(ensemble, SESSION_MILLIS, SESSION_MILLIS, new RetryForever(100));
            client.getConnectionStateListenable().addListener((_, state) -> {
                require(state != ConnectionState.LOST, "a session has expired");
                if (state == ConnectionState.RECONNECTED) reconnections.incrementAndGet();
            });
            client.start();
            await("a session", client.getZookeeperClient()::isConnected);
            session = session();
            cache = CuratorCache.build(client, "/turns");
            cache.start();
            enterElection();
            contender = Thread.ofPlatform().start(this::contend);
        }

        long session() throws Exception {
            return client.getZookeeperClient().getZooKeeper().getSessionId();
        }

        void enterElection() throws Exception {
            latch = new LeaderLatch(client, "/latch");
            latch.start();
        }

        private void contend() {
            var mutex = new InterProcessMutex(client, "/mutex");
            try {
                while (!isOver) {
                    mutex.acquire();
                    require(holders.incrementAndGet() == 1, "the mutex has two holders");
                    int turn = turns.incrementAndGet();
                    client.create().orSetData().creatingParentsIfNeeded().forPath("/turns/" + turn, new byte[] {1});
                    client.create().orSetData().forPath("/turns/" + turn / 2, new byte[] {(byte) turn});
                    client.delete().quietly().forPath("/turns/" + turn / 8);
                    Thread.sleep(30);
                    holders.decrementAndGet();
                    mutex.release();
                }
            } catch (Exception failure) {
                fail(failure);
            }
        }

        boolean hasEqualCache() throws Exception {
            List<String> names = client.getChildren().forPath("/turns");
            for (String name : names) {
                byte[] data = client.getData().forPath("/turns/" + name);
                if (cache.get("/turns/" + name).filter(node -> Arrays.equals(node.getData(), data)).isEmpty()) return false;
            }
            return cache.size() == names.size() + 1;
        }
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        for (long end = System.nanoTime() + 120_000_000_000L; !condition.call(); Thread.sleep(10))
            require(System.nanoTime() < end, "waited in vain for " + what);
    }

    private static void require(boolean holds, String problem) {
        if (!holds) fail(new AssertionError(problem));
    }

    private static void fail(Throwable failure) {
        failure.printStackTrace();
        System.exit(1);
    }
}
