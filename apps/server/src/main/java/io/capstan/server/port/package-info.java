/// The five ports on real resources: files, RocksDB, Netty, the machine's clocks and its random
/// source.
@NullMarked
package io.capstan.server.port;

import org.jspecify.annotations.NullMarked;
