import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.LocalHBaseCluster;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.ColumnFamilyDescriptorBuilder;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.Table;
import org.apache.hadoop.hbase.client.TableDescriptorBuilder;
import org.apache.hadoop.hbase.regionserver.HRegionServer;
import org.apache.hadoop.hbase.util.Bytes;

/// Runs a master and a region server. During each kill a new client finds them, and creates, fills and reads a table.
public final class HBaseTables {
    private static final int SESSION_MILLIS = 20_000;
    private static final byte[] FAMILY = {'f'};

    public static void main(String[] arguments) {
        try {
            run(configuration(arguments[0], arguments[1], arguments[2]));
        } catch (Throwable failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private static Configuration configuration(String ensemble, String masterPort, String regionPort) {
        Configuration settings = HBaseConfiguration.create();
        settings.set("hbase.zookeeper.quorum", ensemble);
        settings.setInt("zookeeper.session.timeout", SESSION_MILLIS);
        settings.set("hbase.rootdir", Path.of("hbase").toUri().toString());
        settings.set("hbase.tmp.dir", Path.of("tmp").toAbsolutePath().toString());
        settings.set("hbase.unsafe.stream.capability.enforce", "false");
        settings.set("hbase.wal.provider", "filesystem");
        settings.set("hbase.master.port", masterPort);
        settings.set("hbase.regionserver.port", regionPort);
        settings.set("hbase.master.hostname", "localhost");
        settings.set("hbase.unsafe.regionserver.hostname", "localhost");
        for (String server : List.of("master", "regionserver")) {
            settings.set("hbase." + server + ".ipc.address", "127.0.0.1");
            settings.set("hbase." + server + ".info.port", "-1");
        }
        return settings;
    }

    private static void run(Configuration settings) throws Exception {
        var cluster = new LocalHBaseCluster(settings, 1, 1);
        cluster.startup();
        List<HRegionServer> servers = List.of(cluster.getMaster(0), cluster.getRegionServer(0));
        List<Long> sessions = sessionsOf(servers);
        for (int kill = 0; kill < 3; kill++) {
            Files.createFile(Path.of("kill"));
            useTable(settings, TableName.valueOf("during" + kill));
        }
        // A session that nobody renews would end by then.
        Thread.sleep(SESSION_MILLIS + 5000);
        useTable(settings, TableName.valueOf("after"));
        if (servers.stream().anyMatch(HRegionServer::isAborted) || !sessions.equals(sessionsOf(servers)))
            throw new AssertionError("a server has lost its session");
        System.out.println("no session expired");
    }

    private static List<Long> sessionsOf(List<HRegionServer> servers) {
        return servers.stream().map(server -> server.getZooKeeper().getRecoverableZooKeeper().getSessionId()).toList();
    }

    private static void useTable(Configuration settings, TableName name) throws Exception {
        try (Connection client = ConnectionFactory.createConnection(settings)) {
            client.getAdmin().createTable(
                    TableDescriptorBuilder.newBuilder(name).setColumnFamily(ColumnFamilyDescriptorBuilder.of(FAMILY)).build());
            Table table = client.getTable(name);
            int rows = 0;
            for (; rows < 20 || Files.exists(Path.of("kill")); Thread.sleep(50))
                table.put(new Put(Bytes.toBytes(rows++)).addColumn(FAMILY, FAMILY, FAMILY));
            if (table.getScanner(FAMILY).next(rows + 1).length != rows) throw new AssertionError(name + " lacks rows");
            System.out.println(name + ": " + rows + " rows written and read");
        }
    }
}
