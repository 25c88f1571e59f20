/// The host, the only way to run a node's actors: it takes the node's inputs, steps the actors, and
/// carries out their effects in the only safe order. Server and simulator use the same one.
///
/// `Host` drives a list of parts. `HostWiring` creates them and puts them in order; start there.
@NullMarked
package io.capstan.node.host;

import org.jspecify.annotations.NullMarked;
