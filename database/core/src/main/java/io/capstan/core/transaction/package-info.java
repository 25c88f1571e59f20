/// The values that clients, coordinators and shards exchange about transactions: ids, what was
/// read, locks and limits. `database/design/commits.md` describes the protocol.
@NullMarked
package io.capstan.core.transaction;

import org.jspecify.annotations.NullMarked;
