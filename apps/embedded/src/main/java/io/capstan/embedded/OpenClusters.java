package io.capstan.embedded;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The clusters of this JVM that URLs can reach. One with a named folder is known by that folder's
/// real path, and a temporary one by its settings.
final class OpenClusters {
    private record Open(ClusterSettings settings, EmbeddedCluster cluster) {}

    /// Entries are added only under the class's lock; connections to a running cluster need none.
    private static final Map<Object, Open> OPEN = new ConcurrentHashMap<>();

    private static volatile @Nullable Object doubtful;

    private OpenClusters() {}

    /// A temporary cluster that code starts belongs to that code alone.
    static EmbeddedCluster start(ClusterSettings settings) {
        if (settings.folder() == null) return new EmbeddedCluster(settings);
        synchronized (OpenClusters.class) {
            if (OPEN.containsKey(keyOf(settings)))
                throw new IllegalStateException(
                        "the folder "
                                + settings.folder()
                                + " is open in this JVM already; close it, or share it through a JDBC URL");
            return openUnlessOpen(settings).cluster();
        }
    }

    static EmbeddedCluster shared(ClusterSettings wanted) {
        Open open = OPEN.get(keyOf(wanted));
        if (open == null) open = openUnlessOpen(wanted);
        requireSame("nodes", wanted.nodes(), open.cluster().nodes().size());
        List<? extends RunningNode> nodes = open.cluster().nodes();
        requireSame(
                "regions",
                wanted.regions(),
                (int)
                        nodes.stream()
                                .map(RunningNode::region)
                                .filter(name -> !name.isEmpty())
                                .distinct()
                                .count());
        requireSame(
                "basePort", wanted.basePort(), URI.create("//" + nodes.get(0).address()).getPort());
        return open.cluster();
    }

    private static synchronized Open openUnlessOpen(ClusterSettings settings) {
        Open open = OPEN.get(keyOf(settings));
        if (open != null) return open;
        open = new Open(settings, new EmbeddedCluster(settings));
        OPEN.put(keyOf(settings), open);
        return open;
    }

    private static void requireSame(String setting, int wanted, int present) {
        if (wanted != 0 && wanted != present)
            throw new IllegalArgumentException(
                    "the folder is open in this JVM already, but not with "
                            + setting
                            + "="
                            + wanted
                            + "; give all its URLs the same settings");
    }

    static boolean hasOtherTemporary(ClusterSettings settings) {
        Object own = keyOf(settings);
        return OPEN.entrySet().stream()
                .anyMatch(open ->
                        open.getValue().settings().folder() == null && !open.getKey().equals(own));
    }

    /// A data source of the driver is about to reach this cluster, perhaps without the settings of
    /// its URL.
    static void noteDoubtful(ClusterSettings settings) {
        doubtful = keyOf(settings);
    }

    static boolean hasOtherDoubtful(ClusterSettings settings) {
        Object key = doubtful;
        return key != null && !key.equals(keyOf(settings)) && OPEN.containsKey(key);
    }

    static void forget(EmbeddedCluster closed) {
        OPEN.values().removeIf(open -> open.cluster().equals(closed));
        Object key = doubtful;
        if (key != null && !OPEN.containsKey(key)) doubtful = null;
    }

    private static Object keyOf(ClusterSettings settings) {
        Path folder = settings.folder();
        if (folder == null) {
            int nodes = settings.nodes() != 0 ? settings.nodes() : Math.max(1, settings.regions());
            return List.of(nodes, settings.regions(), settings.basePort());
        }
        try {
            return folder.toRealPath();
        } catch (IOException notYetCreated) {
            return folder;
        }
    }
}
