/// `capstan status`: collects the state of a cluster from its nodes, and prints it.
@NullMarked
package io.capstan.cli.status;

import org.jspecify.annotations.NullMarked;
