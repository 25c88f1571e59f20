/// `capstan verify` and `capstan tour`: run real node processes with faults and check what clients
/// observed.
@NullMarked
package io.capstan.cli.verify;

import org.jspecify.annotations.NullMarked;
