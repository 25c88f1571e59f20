import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/// The clients of zookeeper-migrate.sh: `SERVERS ACTION`.
final class Trees {
    private static ZooKeeper client;

    static void main(String[] arguments) throws Exception {
        client = new ZooKeeper(arguments[0], 600_000, _ -> {});
        client.addAuthInfo("digest", "ann:secret".getBytes());
        switch (arguments[1]) {
            case "fill" -> fill();
            case "intrude" -> create("/intruder", null, CreateMode.PERSISTENT);
            case "hide" -> client.setACL("/queue", Ids.CREATOR_ALL_ACL, -1);
            case "prune" -> client.delete("/stale", -1);
            case "change-data", "change-acl" -> {
                for (; ; Thread.sleep(20))
                    System.out.print(arguments[1].equals("change-acl")
                            ? client.setACL("/null", Ids.OPEN_ACL_UNSAFE, -1)
                            : client.setData("/null", null, -1));
            }
            case "print" -> {
                print("/");
                for (String parent : List.of("/", "/queue/", "/locks/"))
                    System.out.println(create(parent, null, CreateMode.PERSISTENT_SEQUENTIAL));
            }
            default -> throw new IllegalArgumentException(arguments[1]);
        }
        // The session of `fill` keeps its ephemeral node.
        if (!arguments[1].equals("fill")) client.close();
    }

    private static void fill() throws Exception {
        for (String path : List.of("/null", "/stale", "/queue", "/名", "/zookeeper/own")) create(path, null, CreateMode.PERSISTENT);
        client.setData("/", new byte[] {1}, -1);
        create("/long", "x".repeat(1_048_000).getBytes(), CreateMode.PERSISTENT);
        create("/locks", new byte[0], CreateMode.CONTAINER);
        create("/locks/held", null, CreateMode.EPHEMERAL_SEQUENTIAL);
        client.create("/ttl", null, Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, new Stat(), 86_400_000);
        var acl = new ArrayList<>(Ids.CREATOR_ALL_ACL);
        acl.addAll(Ids.READ_ACL_UNSAFE);
        client.create("/名/owned", null, acl, CreateMode.PERSISTENT);
        for (int group = 0; group < 40; group++) {
            String parent = create("/queue/", null, CreateMode.PERSISTENT_SEQUENTIAL);
            List<Op> writes = new ArrayList<>();
            for (int i = 0; i < 500; i++)
                writes.add(Op.create(parent + "/" + i, parent.repeat(i % 30).getBytes(), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            client.multi(writes);
            client.delete(create("/queue/", null, CreateMode.PERSISTENT_SEQUENTIAL), -1);
        }
    }

    private static String create(String path, byte[] data, CreateMode mode) throws Exception {
        return client.create(path, data, Ids.OPEN_ACL_UNSAFE, mode);
    }

    /// Leaves out the stats that the skipped node and the migration's mark change.
    private static void print(String path) throws Exception {
        var stat = new Stat();
        System.out.println(path + " " + client.getACL(path, stat) + Arrays.hashCode(client.getData(path, false, null)));
        if (path.equals("/locks")) return;
        if (!path.equals("/zookeeper")) System.out.print(stat);
        List<String> children =
                client.getChildren(path, false).stream().sorted().map(name -> (path + "/" + name).replace("//", "/")).toList();
        if (children.size() < 100) for (String child : children) print(child);
        else
            for (OpResult each : client.multi(children.stream().map(Op::getData).toList())) {
                var node = (OpResult.GetDataResult) each;
                System.out.print(Arrays.hashCode(node.getData()) + " " + node.getStat());
            }
    }
}
