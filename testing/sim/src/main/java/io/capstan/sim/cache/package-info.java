/// The workloads of caches: memory tables through restarts, and the near cache of a client.
@NullMarked
package io.capstan.sim.cache;

import org.jspecify.annotations.NullMarked;
