import java.nio.file.Path;
import java.util.List;
import org.opensearch.common.logging.LogConfigurator;
import org.opensearch.common.settings.Settings;
import org.opensearch.env.Environment;
import org.opensearch.node.Node;
import org.opensearch.transport.Netty4Plugin;

/// One OpenSearch node on loopback. Arguments: its folder, HTTP port and transport port.
public final class SearchNode extends Node {
    private SearchNode(Environment environment) {
        super(environment, List.of(Netty4Plugin.class), true);
    }

    public static void main(String[] args) throws Exception {
        Settings settings =
                Settings.builder()
                        .put("node.name", "search")
                        .put("path.home", args[0])
                        .put("path.repo", args[0] + "/snapshots")
                        .put("network.host", "127.0.0.1")
                        .put("http.port", args[1])
                        .put("transport.port", args[2])
                        .put("discovery.type", "single-node")
                        .put("cluster.routing.allocation.disk.threshold_enabled", false)
                        .build();
        LogConfigurator.setNodeName("search");
        new SearchNode(new Environment(settings, Path.of(args[0]))).start();
        Thread.currentThread().join();
    }
}
