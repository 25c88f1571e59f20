/// The contract that the sessions of all foreign protocols share with the node that runs them.
///
/// A [io.capstan.serving.session.GatewaySession] is pure code that takes bytes and returns bytes.
/// Sockets, threads and clocks stay behind [io.capstan.serving.session.ClientConnection].
@NullMarked
package io.capstan.serving.session;

import org.jspecify.annotations.NullMarked;
