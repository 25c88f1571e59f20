package io.capstan.embedded;

import java.util.Properties;
import org.postgresql.ds.common.BaseDataSource;

/// Lets PostgreSQL's JDBC driver start Capstan in this JVM, in a temporary folder:
///
/// ```text
/// jdbc:postgresql:app?socketFactory=io.capstan.embedded.Temporary
/// ```
///
/// URLs with the same `nodes`, `regions` and `basePort` share one cluster until the JVM ends, or
/// until [EmbeddedCluster#forUrl] is closed.
public final class Temporary extends ClusterSockets {
    /// The driver calls it for each connection.
    public Temporary(Properties connection) {
        super(connection, Temporary::settingsOf);
    }

    /// The driver's DataSource classes drop the parameters that it does not know. So a URL with
    /// `&nodes=3` would reach one cluster through a pool, and another, empty one through them.
    private static ClusterSettings settingsOf(Properties connection) {
        ClusterSettings settings = UrlSettings.ofTemporary(connection);
        if (!connection.getProperty("socketFactoryArg", "").isBlank()) return settings;
        boolean isDoubtful = isCalledByDriversDataSource();
        if (isDoubtful
                ? OpenClusters.hasOtherTemporary(settings)
                : OpenClusters.hasOtherDoubtful(settings))
            throw new IllegalArgumentException(
                    "pgjdbc's own DataSource classes drop nodes, regions and basePort from a URL, so one URL could reach two temporary clusters in this JVM; say which cluster you mean, as in &socketFactoryArg=nodes=3, or &socketFactoryArg=nodes=1 for the default");
        if (isDoubtful) OpenClusters.noteDoubtful(settings);
        return settings;
    }

    private static boolean isCalledByDriversDataSource() {
        String dataSource = BaseDataSource.class.getName();
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(dataSource)));
    }
}
