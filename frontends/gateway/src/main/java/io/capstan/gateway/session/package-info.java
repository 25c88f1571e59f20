/// The contract that the sessions of all foreign protocols share with the node that runs them.
///
/// A session is pure code in direct style: it reads a request, has it carried out and writes the
/// answer. Sockets, threads and clocks stay behind [io.capstan.gateway.session.ClientConnection].
@NullMarked
package io.capstan.gateway.session;

import org.jspecify.annotations.NullMarked;
