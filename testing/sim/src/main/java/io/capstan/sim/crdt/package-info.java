/// Clients of tables with `conflict=crdt`, and the laws that they check.
@NullMarked
package io.capstan.sim.crdt;

import org.jspecify.annotations.NullMarked;
