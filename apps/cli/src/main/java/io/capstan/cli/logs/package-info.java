/// `capstan logs`: merges the log lines of all nodes in causal order.
@NullMarked
package io.capstan.cli.logs;

import org.jspecify.annotations.NullMarked;
