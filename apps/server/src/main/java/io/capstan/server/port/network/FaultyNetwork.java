package io.capstan.server.port.network;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.rocksdb.Priority;

/// A network whose links to other nodes are delayed or cut on purpose, by the fault lab or as a
/// file says. The file is for scenarios and benchmarks on one machine, whose own network has no
/// such faults.
///
/// Each line of the file is a node's address, or `*` for every node, followed by `cut` or a delay
/// such as `20ms`. It applies to all frames to that node, and to all frames of that node; the first
/// matching line counts. All nodes may read the same file. It is reloaded every [#RELOAD_MILLIS];
/// without the file all links work normally. Clients are not affected.
public final class FaultyNetwork implements Network {
    /// The system property that names the file.
    public static final String RULES_FILE_PROPERTY = "capstan.links";

    private static final long RELOAD_MILLIS = 50;

    /// Drops or delays the frames to the node with this address.
    public record LinkRule(String address, boolean cut, long delayNanos) {}

    private final Network network;
    private final EventLoop loop;
    private final String self;
    private final Map<NodeId, String> addresses = new ConcurrentSkipListMap<>();
    private volatile List<LinkRule> rules = List.of();

    /// `self`: the node's own address; `loops`: the loops that send delayed frames.
    public FaultyNetwork(Network network, EventLoops loops, String self) {
        this.network = network;
        this.loop = loops.hostLoop();
        this.self = self;
        String file = System.getProperty(RULES_FILE_PROPERTY);
        if (file != null) follow(Path.of(file), loops);
    }

    public void setRules(List<LinkRule> rules) {
        this.rules = List.copyOf(rules);
    }

    private void follow(Path file, EventLoops loops) {
        reload(file);
        var _ =
                loops.transport()
                        .liveness()
                        .next()
                        .scheduleWithFixedDelay(
                                () -> reload(file),
                                RELOAD_MILLIS,
                                RELOAD_MILLIS,
                                TimeUnit.MILLISECONDS);
    }

    /// Sets the address by which the rules name this node.
    public void setAddress(NodeId node, String address) {
        addresses.put(node, address);
    }

    private void reload(Path file) {
        try {
            rules = Files.readAllLines(file).stream().map(FaultyNetwork::parseRule).toList();
        } catch (IOException e) {
            rules = List.of();
        }
    }

    private static LinkRule parseRule(String text) {
        String[] words = text.strip().split("\\s+", 2);
        String how = words.length < 2 ? "" : words[1];
        if (how.equals("cut")) return new LinkRule(words[0], true, 0);
        return Durations.parse(how) instanceof ParseResult.Value<Duration>(Duration late)
                ? new LinkRule(words[0], false, late.toNanos())
                : new LinkRule("", false, 0);
    }

    @Override
    public void send(NodeId to, Priority priority, Bytes frame) {
        if (rules.isEmpty()) {
            network.send(to, priority, frame);
            return;
        }
        String address = to.isClient() ? "" : addresses.getOrDefault(to, "");
        applyRules(address, () -> network.send(to, priority, frame));
    }

    @Override
    public void sendToAddress(String address, Bytes frame) {
        applyRules(address, () -> network.sendToAddress(address, frame));
    }

    @Override
    public void setReading(NodeId client, boolean reads) {
        network.setReading(client, reads);
    }

    @Override
    public void reconnect(NodeId to, Priority priority) {
        network.reconnect(to, priority);
    }

    @Override
    public long partialFrameBytes(NodeId from, Priority priority) {
        return network.partialFrameBytes(from, priority);
    }

    private void applyRules(String address, Runnable send) {
        for (LinkRule line : address.isEmpty() ? List.<LinkRule>of() : rules) {
            if (!line.address.equals("*")
                    && !line.address.equals(address)
                    && !line.address.equals(self)) continue;
            if (!line.cut) sendDelayed(line.delayNanos, send);
            return;
        }
        send.run();
    }

    /// Frames with the same delay keep their order.
    private void sendDelayed(long nanos, Runnable send) {
        var _ = loop.schedule(send, nanos, TimeUnit.NANOSECONDS);
    }
}
