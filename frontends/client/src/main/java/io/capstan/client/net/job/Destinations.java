package io.capstan.client.net.job;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/// The hosts and folders that a node's configuration allows to its jobs. Each method refuses with
/// `CAP-1903`.
public interface Destinations {
    /// For HTTP.
    void requireUrl(URI url);

    /// For other protocols.
    void requireHost(String host, int port);

    /// Returns the folder without links. It need not exist.
    Path requireFolder(Path folder);

    /// Each allows all that lies below it.
    List<Path> folders();
}
