/// Tests of counters, sets, maps and registers.
@NullMarked
package io.capstan.core.crdt;

import org.jspecify.annotations.NullMarked;
