/// Runs nodes on real resources: sockets, files, RocksDB, threads and clocks.
@NullMarked
package io.capstan.server;

import org.jspecify.annotations.NullMarked;
