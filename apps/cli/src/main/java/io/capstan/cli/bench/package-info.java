/// `capstan bench`: measures the speed of a running cluster and of the simulator.
@NullMarked
package io.capstan.cli.bench;

import org.jspecify.annotations.NullMarked;
