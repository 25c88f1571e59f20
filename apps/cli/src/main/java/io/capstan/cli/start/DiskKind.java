package io.capstan.cli.start;

/// Where a node keeps unsynced bytes: in the operating system's cache, as usual, or in process
/// memory ([io.capstan.server.port.disk.UnsyncedLossDisk]), so that `kill -9` reveals a missing
/// sync.
enum DiskKind {
    FILE,
    HELD
}
