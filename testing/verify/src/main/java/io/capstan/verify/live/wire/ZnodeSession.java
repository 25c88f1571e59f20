package io.capstan.verify.live.wire;

import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Children of the root of ZooKeeper's tree. A deletion only empties its node: a new node would
/// count its versions from 0 again, and a compare-and-set could mistake it for the old one.
record ZnodeSession(JuteConnection tree) implements WireSession {
    private static final int CREATE = 1;
    private static final int GET_DATA = 4;
    private static final int SET_DATA = 5;
    private static final int MULTI = 14;
    private static final int NO_NODE = -101;
    private static final int BAD_VERSION = -103;
    private static final int NODE_EXISTS = -110;
    private static final int ANY_VERSION = -1;
    private static final int PERSISTENT = 0;

    /// In a stat, after two zxids and two times.
    private static final int VERSION_OFFSET = 4 * Long.BYTES;

    private record Node(Optional<String> value, int version) {}

    /// The first session has created it.
    @Override
    public void createTable(SortedMap<String, String> options) {}

    @Override
    public Optional<String> get(String key) {
        return find(key).flatMap(Node::value);
    }

    private Optional<Node> find(String key) {
        JuteConnection.Reply reply = tree.call(GET_DATA, List.of(pathOf(key), false));
        if (!isOk(reply)) return Optional.empty();
        ByteBuffer body = reply.body();
        byte[] data = new byte[body.getInt()];
        body.get(data);
        return Optional.of(
                new Node(
                        Optional.of(new String(data, StandardCharsets.UTF_8))
                                .filter(text -> !text.isEmpty()),
                        body.getInt(body.position() + VERSION_OFFSET)));
    }

    @Override
    public void put(String key, String value) {
        while (!set(key, value, ANY_VERSION)) if (create(key, value)) return;
    }

    @Override
    public boolean delete(String key) {
        return set(key, "", ANY_VERSION);
    }

    @Override
    public boolean compareAndSet(String key, Optional<String> expected, String value) {
        while (true) {
            Optional<Node> node = find(key);
            if (!node.flatMap(Node::value).equals(expected)) return false;
            if (node.isPresent() ? set(key, value, node.get().version) : create(key, value))
                return true;
        }
    }

    /// The keys must be new.
    @Override
    public void putAll(List<String> keys, String value) {
        List<?> parts =
                keys.stream().map(key -> List.of(CREATE, false, -1, creation(key, value))).toList();
        JuteConnection.Reply reply = tree.call(MULTI, List.of(parts, -1, true, -1));
        if (!isOk(reply) || reply.body().getInt() != CREATE)
            throw new WireFailure(false, "the multi was rolled back");
    }

    private boolean set(String key, String value, int version) {
        return isOk(tree.call(SET_DATA, List.of(pathOf(key), value, version)));
    }

    private boolean create(String key, String value) {
        return isOk(tree.call(CREATE, creation(key, value)));
    }

    private static List<?> creation(String key, String value) {
        List<?> openAcl = List.of(1, 0b11111, "world", "anyone");
        return List.of(pathOf(key), value, openAcl, PERSISTENT);
    }

    private static String pathOf(String key) {
        return "/" + URLEncoder.encode(key, StandardCharsets.UTF_8);
    }

    /// Only a broken connection leaves an outcome open.
    private static boolean isOk(JuteConnection.Reply reply) {
        return switch (reply.error()) {
            case 0 -> true;
            case NO_NODE, BAD_VERSION, NODE_EXISTS -> false;
            default -> throw new WireFailure(false, "ZooKeeper's error " + reply.error());
        };
    }

    @Override
    public void close() {
        tree.close();
    }
}
