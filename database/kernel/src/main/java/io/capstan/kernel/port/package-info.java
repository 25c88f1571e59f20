/// The ports to a node's disk, store, reader threads and clocks.
@NullMarked
package io.capstan.kernel.port;

import org.jspecify.annotations.NullMarked;
