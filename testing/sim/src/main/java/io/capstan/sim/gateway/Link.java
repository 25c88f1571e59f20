package io.capstan.sim.gateway;

import io.capstan.core.random.Randomness;
import io.capstan.sim.world.World;
import java.util.ArrayDeque;
import java.util.Set;

/// The way between a client and one process of a node. Each direction keeps its order, takes a
/// random time, and loses everything once the link has broken.
final class Link {
    private static final long MIN_DELAY_NANOS = 20_000;
    private static final long MAX_DELAY_NANOS = 400_000;

    /// While so many bytes are on their way to the client, the gateway's side is not writable.
    private static final int WINDOW_BYTES = 32 << 10;

    final SimulatedLoop loop;
    private final World world;
    private final Randomness random;
    private final Set<Link> open;
    private final ArrayDeque<Runnable> unread = new ArrayDeque<>();
    private long lastAtGateway;
    private long lastAtClient;
    private long unreadBytes;
    private boolean isReading = true;
    private boolean isBroken;

    Runnable whenWritable = () -> {};
    Runnable whenBrokenAtClient = () -> {};
    Runnable whenBrokenAtGateway = () -> {};

    Link(World world, SimulatedLoop loop, Randomness random, Set<Link> open) {
        this.world = world;
        this.loop = loop;
        this.random = random;
        this.open = open;
        open.add(this);
    }

    void toGateway(Runnable arrival) {
        if (isBroken) return;
        lastAtGateway = Math.max(lastAtGateway, world.now() + delay());
        world.scheduler().at(lastAtGateway, () -> loop.execute(arrival));
    }

    void toClient(int bytes, Runnable arrival) {
        unreadBytes += bytes;
        lastAtClient = Math.max(lastAtClient, world.now() + delay());
        world.scheduler()
                .at(
                        lastAtClient,
                        () -> {
                            unread.add(() -> read(bytes, arrival));
                            setReading(isReading);
                        });
    }

    private void read(int bytes, Runnable arrival) {
        boolean wasFull = !isWritable();
        unreadBytes -= bytes;
        if (wasFull && isWritable()) toGateway(() -> whenWritable.run());
        arrival.run();
    }

    void setReading(boolean reads) {
        isReading = reads;
        while (isReading && !isBroken && !unread.isEmpty()) unread.remove().run();
    }

    boolean isWritable() {
        return unreadBytes < WINDOW_BYTES;
    }

    /// What the client has sent may still arrive. It hears of the break at once.
    void cut() {
        if (isBroken) return;
        toGateway(() -> whenBrokenAtGateway.run());
        finish();
        world.scheduler().at(world.now(), () -> whenBrokenAtClient.run());
    }

    void finish() {
        isBroken = true;
        open.remove(this);
    }

    private long delay() {
        return random.between(MIN_DELAY_NANOS, MAX_DELAY_NANOS);
    }
}
