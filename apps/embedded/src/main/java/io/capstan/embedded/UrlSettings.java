package io.capstan.embedded;

import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.function.IntConsumer;
import org.postgresql.Driver;

/// Reads the settings of a cluster from the properties of a JDBC connection.
///
/// The class in `socketFactory` says whether the data is kept. If a missing `folder` meant a
/// temporary one, a misspelt parameter would lose a database.
final class UrlSettings {
    private static final List<String> PARAMETERS =
            List.of("folder", "nodes", "regions", "basePort");

    private UrlSettings() {}

    static ClusterSettings parse(String jdbcUrl) {
        Properties url = Driver.parseURL(jdbcUrl, null);
        String factory = url == null ? "" : url.getProperty("socketFactory", "");
        if (url != null && factory.equals(Temporary.class.getName())) return ofTemporary(url);
        if (url != null && factory.equals(Durable.class.getName())) return ofDurable(url);
        throw new IllegalArgumentException(
                "this is no URL of an embedded cluster; one is jdbc:postgresql:app?socketFactory="
                        + Temporary.class.getName());
    }

    static ClusterSettings ofTemporary(Properties given) {
        Properties url = withArgument(given);
        if (url.getProperty("folder") != null)
            throw new IllegalArgumentException(
                    "a temporary cluster takes no folder; to keep the data, write socketFactory="
                            + Durable.class.getName());
        return layout(url).settings();
    }

    static ClusterSettings ofDurable(Properties given) {
        Properties url = withArgument(given);
        String folder = url.getProperty("folder", "").strip();
        if (folder.isEmpty())
            throw new IllegalArgumentException(
                    "the URL must say where the data is kept, as in &folder=data; pgjdbc's own DataSource classes drop that, and need &socketFactoryArg=folder=data");
        // No shell has expanded it.
        Path path =
                folder.equals("~") || folder.startsWith("~/")
                        ? Path.of(System.getProperty("user.home"), folder.substring(1))
                        : Path.of(folder);
        return layout(url).folder(path).settings();
    }

    /// The driver's DataSource classes keep only the parameters that it knows. So ours can also be
    /// in `socketFactoryArg`, as in `nodes=3;folder=data`.
    private static Properties withArgument(Properties url) {
        var all = new Properties(url);
        for (String part : url.getProperty("socketFactoryArg", "").split(";", -1)) {
            if (part.isBlank()) continue;
            String[] setting = part.split("=", 2);
            if (setting.length < 2 || !PARAMETERS.contains(setting[0].strip()))
                throw new IllegalArgumentException(
                        "socketFactoryArg takes "
                                + String.join(", ", PARAMETERS)
                                + ", as in nodes=3;folder=data, not '"
                                + part
                                + "'");
            all.setProperty(setting[0].strip(), setting[1]);
        }
        return all;
    }

    private static EmbeddedCluster.Builder layout(Properties url) {
        EmbeddedCluster.Builder builder = EmbeddedCluster.builder();
        ifGiven(url, "nodes", builder::nodes);
        ifGiven(url, "regions", builder::regions);
        ifGiven(url, "basePort", builder::basePort);
        return builder;
    }

    private static void ifGiven(Properties url, String name, IntConsumer setting) {
        String text = url.getProperty(name);
        if (text == null) return;
        try {
            setting.accept(Integer.parseInt(text.strip()));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    name + " must be a whole number, not '" + text + "'", e);
        }
    }
}
