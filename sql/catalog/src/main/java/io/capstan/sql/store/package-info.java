/// The port through which SQL reaches its data: keyspaces of byte keys and values, and transactions
/// over them. Calls block, and every read is a network round trip.
@NullMarked
package io.capstan.sql.store;

import org.jspecify.annotations.NullMarked;
