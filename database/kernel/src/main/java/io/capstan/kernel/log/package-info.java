/// The data that a replica persists: entries, records and snapshots, and what it recovers after a
/// restart.
@NullMarked
package io.capstan.kernel.log;

import org.jspecify.annotations.NullMarked;
