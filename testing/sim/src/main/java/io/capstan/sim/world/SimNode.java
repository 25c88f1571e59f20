package io.capstan.sim.world;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.RequestPort;
import io.capstan.core.wire.FrameCodec;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.port.Clock;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.handshake.StartOptions;
import io.capstan.node.host.Host;
import io.capstan.node.host.HostOptions;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.Ports;
import io.capstan.node.replica.MemoryUsage;
import io.capstan.node.version.ProgramVersions;
import io.capstan.sim.clock.SimClock;
import io.capstan.sim.disk.BadBlock;
import io.capstan.sim.fault.FaultKind;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A node at a place of the world: its devices, which outlive its process, its clocks, and its
/// current process, if any.
///
/// Invariants
/// 1. There is at most one process at a time. An ended process has no further effect.
/// 2. A sync or flush completes at most once, and only for the process that began it.
public final class SimNode implements Endpoint {
    private static final long MILLI = 1_000_000;

    /// How long other nodes need to reach a machine again after it was suspended: their connections
    /// have broken. So clients may reach it before it learns what it missed.
    public static final long RECONNECT_NANOS = 400 * MILLI;

    /// How long a node that has exited, or whose disk was full, waits before it starts again.
    private static final long RETRY_NANOS = 300 * MILLI;

    private final World world;
    private final int place;
    private final HostOptions options;
    private final NodeDevices devices;
    private final SimClock clock;
    private final Randomness random;
    private NodeId id = NodeId.NONE;
    private ProcessRun process = new ProcessRun(() -> {});
    private NodeEventLoop eventLoop;
    private @Nullable FolderCopy restored;
    private int incarnation;
    private long serviceNanos;
    private boolean wiped;
    private boolean isSwitchedOff;
    private boolean removalExpected;
    private List<String> joinAddresses = List.of();
    private boolean folderIsCopy;
    private ProgramVersions program;
    private @Nullable BiConsumer<NodeId, Bytes> interceptor;

    SimNode(World world, int place, HostOptions options, NodeDevices devices, Randomness random) {
        this.world = world;
        this.place = place;
        this.program = world.program();
        this.options = options;
        this.devices = devices;
        this.random = random;
        this.clock = new SimClock(world.time(), random.below(1L << 50), world.clockErrorMillis());
        this.eventLoop = new NodeEventLoop(world, place, process, clock, random);
        process.end();
    }

    public int place() {
        return place;
    }

    /// [NodeId#NONE] before the first start.
    public NodeId id() {
        return id;
    }

    public String name() {
        return options.name();
    }

    public SimClock clock() {
        return clock;
    }

    public NodeDevices devices() {
        return devices;
    }

    public boolean isUp() {
        return process.isAlive();
    }

    /// Counts the starts of its process.
    public int incarnation() {
        return incarnation;
    }

    /// The node was wiped and never returns.
    public boolean isWiped() {
        return wiped;
    }

    void joinThrough(List<String> addresses) {
        joinAddresses = addresses;
    }

    /// The node is being removed from the cluster, and will stop when it learns of that.
    public void expectRemoval() {
        removalExpected = true;
    }

    public boolean isRemovalExpected() {
        return removalExpected;
    }

    /// What its memory tables take; nothing while the node is down.
    public MemoryUsage memoryUsage() {
        return isUp() && eventLoop.hasStarted()
                ? eventLoop.host().metrics().memoryTables()
                : MemoryUsage.NONE;
    }

    /// The host's status; empty while the node is down.
    public Optional<NodeStatus> status() {
        return isUp() && eventLoop.hasStarted()
                ? Optional.of(eventLoop.host().status())
                : Optional.empty();
    }

    /// The tables in its catalog; none while the node is down.
    public Collection<TableEntry> tables() {
        return isUp() && eventLoop.hasStarted() ? eventLoop.host().tables() : List.of();
    }

    /// The request port of the running process; it answers nothing once that has ended.
    public RequestPort requestPort() {
        return eventLoop.requestPort();
    }

    /// The host of the running process, for code that shares its thread.
    public Host host() {
        return eventLoop.host();
    }

    /// Such code cannot run before this time, because the node is paused.
    public long heldUntil() {
        return eventLoop.heldUntil();
    }

    /// From its next start on the node runs a program that supports other cluster versions.
    public void install(ProgramVersions other) {
        program = other;
    }

    /// The cluster version that the running node uses; 0 while it is down.
    public int clusterVersion() {
        return isUp() && eventLoop.hasStarted() ? eventLoop.host().clusterVersion().active() : 0;
    }

    /// Starts the process, which recovers from its devices.
    public void start() {
        if (isUp() || wiped || isSwitchedOff) return;
        if (hasServed()) folderIsCopy = false;
        if (restored != null) restoreFolder(restored);
        devices.repairIfSuspect();
        clock.resume();
        ProcessRun newProcess = new ProcessRun(this::exited);
        NodeEventLoop newLoop = new NodeEventLoop(world, place, newProcess, clock, random);
        process = newProcess;
        eventLoop = newLoop;
        newLoop.setServiceTime(serviceNanos);
        incarnation++;
        Randomness chance = random.stream("life" + incarnation);
        InterceptedDisk disks = new InterceptedDisk(newProcess, devices);
        devices.attach(newLoop);
        Ports ports =
                new Ports(
                                network(newProcess),
                                disks,
                                disks.store(),
                                new SimReaders(
                                        world,
                                        newProcess,
                                        newLoop,
                                        devices::isSlow,
                                        random.stream("readers" + incarnation)),
                                clock(newProcess),
                                chance::nextLong,
                                world.shardPrograms())
                        .with(world.drawLoops(random.stream("loops" + incarnation)));
        boolean up = newProcess.execute(() -> recover(newProcess, newLoop, ports));
        if (!up || !newLoop.hasStarted()) return;
        id = newLoop.host().id();
        world.network().register(id, place);
        world.logEvent(place, "started as " + id);
        newLoop.scheduleNext();
    }

    /// An unusable data folder is detected here: the node reports it and stays down. If the disk is
    /// full the node cannot start either, but it tries again later.
    private void recover(ProcessRun newProcess, NodeEventLoop newLoop, Ports ports) {
        HostObserver observer = world.observer().hostObserver(place);
        try {
            newLoop.start(
                    new Host(
                            options,
                            Optional.of(world.initialCluster()),
                            ports,
                            observer,
                            program,
                            new StartOptions(joinAddresses, folderIsCopy, false)));
            // Simulated clients may do everything, like the administrators of a secure cluster.
            newLoop.host().restrictClients((_, _) -> Optional.empty());
        } catch (Invariant.Violation unusable) {
            newProcess.end();
            if (devices.isFull()) world.scheduler().at(world.now() + RETRY_NANOS, this::start);
            else observer.actorStopped(ActorAddress.ofNode(id), unusable);
        }
    }

    private Network network(ProcessRun mine) {
        return new Network() {
            @Override
            public void send(NodeId to, Priority priority, Bytes frame) {
                mine.beforeEffect();
                if (interceptor == null) world.network().send(place, id, to, frame);
                else interceptor.accept(to, frame);
            }

            @Override
            public void reconnect(NodeId to, Priority priority) {
                world.network().reconnect(place, to, priority);
            }

            @Override
            public void sendToAddress(String address, Bytes frame) {
                mine.beforeEffect();
                world.network()
                        .sendToPlace(
                                place, FrameCodec.sender(frame), World.placeOf(address), frame);
            }
        };
    }

    /// Reads the clock first and then allows a pause, so that the reading may be old when the node
    /// uses it.
    private Clock clock(ProcessRun mine) {
        return new Clock() {
            @Override
            public long monotonicNanos() {
                long read = clock.monotonicNanos();
                if (mine.isInTurn()) mine.beforeEffect();
                return read;
            }

            @Override
            public TimeInterval wall() {
                return clock.wall();
            }
        };
    }

    @Override
    public void received(NodeId from, Bytes frame) {
        if (isUp()) eventLoop.received(from, frame);
    }

    // Faults

    /// From now on its frames and their receivers go here instead of to the network.
    public void interceptFrames(BiConsumer<NodeId, Bytes> instead) {
        interceptor = instead;
    }

    /// Pauses the node: at its `calls`-th port call from now on or, if that is 0, at once between
    /// two turns.
    public void pause(int calls, long nanos) {
        if (isUp()) eventLoop.pause(calls, nanos);
    }

    /// Like [#pause], but for the whole machine: its monotonic clock stops, too.
    public void suspend(int calls, long nanos) {
        if (isUp()) eventLoop.suspend(calls, nanos);
    }

    /// Resumes a node that is paused between two turns.
    public void resume() {
        if (isUp()) eventLoop.resume();
    }

    /// Crashes the process, at its `calls`-th port call from now on or at once, and restarts it
    /// after this time.
    public void crash(FaultKind kind, int calls, long downNanos) {
        if (!isUp()) return;
        if (calls == 0) crashNow(kind, downNanos);
        else if (kind == FaultKind.TORN_WRITE)
            process.injectAfterNextSync(() -> crashNow(kind, downNanos));
        else process.injectAtCall(calls, () -> crashNow(kind, downNanos));
    }

    private void crashNow(FaultKind kind, long downNanos) {
        boolean working =
                process.isInTurn()
                        || devices.isWriting()
                        || eventLoop.host().hasWork()
                        || world.isBusy();
        process.end();
        boolean lost = devices.crash();
        if (kind == FaultKind.TORN_WRITE ? lost : working) countFault(kind);
        world.logEvent(place, "crashed (" + kind.word() + ")");
        if (downNanos != Long.MAX_VALUE) world.scheduler().at(world.now() + downNanos, this::start);
    }

    /// Its supervisor starts it again.
    private void exited() {
        devices.crash();
        world.logEvent(place, "exited");
        world.scheduler().at(world.now() + RETRY_NANOS, this::start);
    }

    /// The scrub finds the block after this time, unless a read has found it before.
    public void damageStore(BadBlock block, long scrubNanos) {
        devices.damage(block);
        world.logEvent(place, "cannot read " + block.keys() + " of its store");
        Runnable scrub =
                () -> {
                    if (devices.badBlock() == null) return;
                    devices.badBlockFound();
                    if (isUp()) process.exit();
                };
        if (scrubNanos == 0) scrub.run();
        else world.scheduler().at(world.now() + scrubNanos, scrub);
    }

    /// Returns whether its log has lost something.
    public boolean shortenLog(long downNanos) {
        crash(FaultKind.CRASH, 0, downNanos);
        if (!devices.shortenLog()) return false;
        countFault(FaultKind.SHORT_LOG);
        world.logEvent(place, "its log has lost its end");
        return true;
    }

    /// Crashes the process. Nothing but [#switchOn] starts it again.
    public void switchOff() {
        isSwitchedOff = true;
        crash(FaultKind.CRASH, 0, Long.MAX_VALUE);
    }

    public void switchOn() {
        isSwitchedOff = false;
        start();
    }

    /// The node is lost together with its disk.
    public void wipe() {
        if (isUp()) {
            if (world.isBusy()) countFault(FaultKind.WIPE);
            process.end();
        }
        wiped = true;
        world.logEvent(place, "lost with its disk");
    }

    /// Corrupts durable bytes of the log and restarts the process, so that it reads them. Returns
    /// whether there was anything to corrupt.
    public boolean corruptLog(int bytes, long downNanos) {
        if (!isUp()) return false;
        process.end();
        devices.crash();
        int corrupted = devices.disk().corruptBytes(bytes);
        world.logEvent(place, "crashed; " + corrupted + " bytes of its log are corrupt");
        world.scheduler().at(world.now() + downNanos, this::start);
        return corrupted > 0;
    }

    /// Whether the latest process has been accepted by its peers.
    public boolean hasServed() {
        return eventLoop.hasStarted() && eventLoop.host().waitsFor().isEmpty();
    }

    /// Crashes the process, and restarts it after this time from an old copy of its data folder.
    public void restore(FolderCopy copy, long downNanos) {
        restored = copy;
        crash(FaultKind.RESTORE, 0, downNanos);
    }

    private void restoreFolder(FolderCopy copy) {
        devices.restore(copy);
        restored = null;
        folderIsCopy = true;
        world.logEvent(place, "restored from an old copy of its data folder");
    }

    public void setClockDrift(long partsPerMillion) {
        clock.setDrift(partsPerMillion);
        if (isUp() && !process.isInTurn()) eventLoop.scheduleNext();
    }

    /// From now on each request that one of its replicas handles keeps the node busy this long.
    public void setServiceTime(long nanos) {
        serviceNanos = nanos;
        eventLoop.setServiceTime(nanos);
    }

    public void setDiskFull(boolean now) {
        devices.setFull(now);
    }

    public void stallStore(long nanos) {
        devices.stallStore(world.now() + nanos);
    }

    /// Syncs take this many times as long; 1 is normal. Above that, reader threads stall too.
    public void setDiskSlowdown(double factor) {
        devices.setDiskSlowdown(factor);
    }

    public void stallDisk(long nanos) {
        devices.stallDisk(world.now() + nanos);
    }

    /// The next sync fails.
    public void failNextSync() {
        devices.disk().failSyncs(1);
    }

    /// Ends all faults of devices and clocks. Restarts the node if it is excluded.
    public void clearFaults() {
        devices.setFull(false);
        devices.setDiskSlowdown(1);
        devices.disk().failSyncs(0);
        clock.setOffset(0);
        setClockDrift(0);
        if (isUp() && eventLoop.hasStarted() && host().exclusion().isPresent())
            crash(FaultKind.CRASH, 0, 0);
    }

    void countFault(FaultKind kind) {
        world.faultCounts().count(kind);
    }
}
