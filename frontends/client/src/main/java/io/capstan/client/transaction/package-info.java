/// The client's side of a transaction, without threads or clocks: what it has read, its buffered
/// writes, its locks, and its commit. [io.capstan.client.net.Transaction] is the public face.
///
/// Nodes keep nothing about an open transaction except its locks, so it survives the failure of the
/// node that it began on.
@NullMarked
package io.capstan.client.transaction;

import org.jspecify.annotations.NullMarked;
