/// How a node gets its cluster: runs [io.capstan.node.identity.ClusterBootstrap] over real sockets,
/// and verifies `--join` at later starts.
@NullMarked
package io.capstan.server.bootstrap;

import org.jspecify.annotations.NullMarked;
