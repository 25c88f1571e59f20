package io.capstan.zookeeper.compare;

import io.capstan.zookeeper.compare.Request.Fields;
import io.capstan.zookeeper.compare.Request.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Draws calls on the few nodes below one root.
///
/// It avoids what is meant to differ from ZooKeeper: paths of over 4,000 bytes, quotas, reconfig,
/// SASL, and flags that contradict the type of their call. ZooKeeper also answers a whole call with
/// a marshalling error if a `multi` has invalid flags or a null ACL, or if one of several
/// identities is null. The gateway treats these as it does elsewhere.
final class Requests {
    static final List<Fields> OPEN = List.of(Fields.of(31, "world", "anyone"));

    private final Random random;
    private final String root;
    private final List<String> created = new ArrayList<>();

    Requests(Random random, String root) {
        this.random = random;
        this.root = root;
        created.add(root);
    }

    /// Later calls prefer this node.
    void noteCreated(String path) {
        created.add(path);
        if (created.size() > 6) created.removeFirst();
    }

    Request next() {
        if (rarely(100))
            return Op.CREATE.with(
                    root + "/a",
                    "",
                    any(OPEN, Request.NULL, List.of(Fields.of(31, "auth", Request.NULL))),
                    pick(0, 0, 5, 7, -1));
        return switch (random.nextInt(24)) {
            case 0, 1, 2, 3, 4, 5, 6, 7, 8 -> write();
            case 9 -> Op.SET_ACL.with(path(), rarely(2) ? OPEN : acl(), version());
            case 10, 11 ->
                    multi(Op.MULTI, () -> rarely(4) ? Op.CHECK.with(path(), version()) : write());
            case 12 ->
                    multi(
                            Op.MULTI_READ,
                            () -> pick(Op.GET_DATA, Op.GET_CHILDREN).with(readPath(), rarely(4)));
            case 13 -> Op.GET_ACL.with(readPath());
            case 14 -> pick(Op.GET_ALL_CHILDREN_NUMBER, Op.SYNC).with(readPath());
            case 15 ->
                    rarely(4)
                            ? Op.WHO_AM_I.with()
                            : Op.GET_EPHEMERALS.with(
                                    any(path(), root, root + "/", "/", "", " ", Request.NULL));
            case 16 -> Op.ADD_WATCH.with(watchPath(), random.nextInt(2));
            case 17, 18 ->
                    pick(Op.CHECK_WATCHES, Op.REMOVE_WATCHES)
                            .with(watchPath(), pick(1, 2, 3, 3, 4, 5));
            default ->
                    pick(Op.EXISTS, Op.EXISTS, Op.GET_DATA, Op.GET_CHILDREN, Op.GET_CHILDREN2)
                            .with(readPath(), !rarely(4));
        };
    }

    Request auth() {
        return Op.AUTH.with(
                0,
                rarely(8) ? pick("ip", "world", "other", "x509") : "digest",
                rarely(5)
                        ? pick("ann:wrong", "ann", "ann:a:b", ":a", "ann:", "")
                        : pick("ann:secret", "bob:secret"));
    }

    Request setWatches(long seenZxid) {
        return rarely(3)
                ? Op.SET_WATCHES.with(seenZxid, paths(), paths(), paths())
                : Op.SET_WATCHES2.with(seenZxid, paths(), paths(), paths(), paths(), paths());
    }

    private List<String> paths() {
        return some(this::validPath).stream().distinct().toList();
    }

    private Request multi(Op type, Supplier<Request> part) {
        return type.with(new Fields(some(part)), -1, true, -1);
    }

    private Request write() {
        return switch (random.nextInt(4)) {
            case 0 -> Op.SET_DATA.with(path(), data(), version());
            case 1 ->
                    Op.DELETE.with(
                            rarely(40)
                                    ? pick(
                                            "/",
                                            "/zookeeper",
                                            "/zookeeper/config",
                                            "/zookeeper/quota")
                                    : path(),
                            version());
            default -> create();
        };
    }

    private Request create() {
        String path = rarely(4) ? path() : pick(root, validPath()) + pick("/a", "/b", "/ab");
        // A sibling of the root would outlast the round.
        if (path.equals(root)) path += "/";
        Fields node = Fields.of(path, data(), rarely(4) ? acl() : OPEN);
        return switch (random.nextInt(8)) {
            case 0 -> Op.CREATE_CONTAINER.with(node, 4);
            case 1 ->
                    Op.CREATE_TTL.with(
                            node,
                            pick(5, 6),
                            rarely(6) ? pick(0L, -1L, 1L << 40, (1L << 40) - 1) : 86_400_000L);
            default -> pick(Op.CREATE, Op.CREATE2).with(node, pick(0, 0, 0, 0, 1, 1, 2, 3));
        };
    }

    private String validPath() {
        return rarely(3)
                ? root + pick("", "/a", "/b", "/ab", "/a/a", "/a/b")
                : created.get(random.nextInt(created.size()));
    }

    private String path() {
        if (!rarely(12)) return validPath();
        if (rarely(6)) return pick("a", "a/b", "//a", "/.", "/absent/a");
        return validPath()
                + pick(
                        "/",
                        "//",
                        "//a",
                        "/.",
                        "/..",
                        "/...",
                        "/./a",
                        "/.a",
                        "/ ",
                        "/é",
                        "/名",
                        "/\0",
                        "/\1",
                        "/\177",
                        "/" + (char) 0x9f,
                        "/" + (char) 0xa0,
                        "/" + (char) 0xf8ff,
                        "/" + (char) 0xf900,
                        "/" + (char) 0xfff0,
                        "/😀",
                        "/" + "n".repeat(300));
    }

    private String readPath() {
        return rarely(40) ? pick("/zookeeper", "/zookeeper/config", "/zookeeper/quota") : path();
    }

    private String watchPath() {
        return rarely(3) ? pick(root, root, "/") : path();
    }

    private Object data() {
        return any(Request.NULL, "", "one", "two", "x".repeat(256), "y".repeat(257));
    }

    private int version() {
        return rarely(3) ? pick(0, 0, 1, 2, -2) : -1;
    }

    private Object acl() {
        return some(() ->
                Fields.of(rarely(20) ? pick(0, 63, -1) : pick(31, random.nextInt(32)), identity()));
    }

    private Fields identity() {
        return switch (random.nextInt(14)) {
            case 0, 1 -> Fields.of("auth", pick("", "ann"));
            case 2, 3, 4 ->
                    Fields.of(
                            "digest",
                            pick(
                                    "ann:7RJfAeIvrl4zdj6sS2fXrQHDvHM=",
                                    "bob:fyVmFCwVbTJYrznoSu1koqYEYF0="));
            case 5, 6 ->
                    Fields.of(
                            "ip",
                            pick(
                                    "127.0.0.1",
                                    "127.0.0.2",
                                    "127.9.0.0/8",
                                    "127.0.0.0/31",
                                    "127.0.0.2/31",
                                    "0.0.0.0/0"));
            case 7 ->
                    Fields.of(
                            "ip",
                            pick(
                                    "127.0.0",
                                    "127.0.0.256",
                                    "127.0.0.1/33",
                                    "127.0.0.1/",
                                    "127.0.0.01",
                                    "",
                                    "::1",
                                    "::/0",
                                    "::1/129",
                                    "0:0:0:0:0:0:0:1",
                                    "1::2::3",
                                    "1:2",
                                    "::ffff:1.2.3.4",
                                    "FE80::1",
                                    "1:2:3:4:5:6:7::",
                                    "1:2:3:4::5:6:7:8",
                                    "::12345",
                                    "fd00::/64"));
            case 8 ->
                    Fields.of(
                            pick("digest", "digest", "world", "other", "super"),
                            pick("ann", "ann:", ":a", "a:b:c", "a:b:", ""));
            default -> Fields.of("world", "anyone");
        };
    }

    private <T> List<T> some(Supplier<T> item) {
        return Stream.generate(item).limit(rarely(15) ? 0 : 1 + random.nextInt(3)).toList();
    }

    private boolean rarely(int oneIn) {
        return random.nextInt(oneIn) == 0;
    }

    private Object any(Object... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
