/// Sends to the ports of real nodes what no honest client sends: bytes that are no frames, endless
/// frames, requests over every limit, clients that never read, and many silent connections.
@NullMarked
package io.capstan.verify.fuzz;

import org.jspecify.annotations.NullMarked;
