/// The workload `zookeeper`, and a client for the simulated gateways.
@NullMarked
package io.capstan.gatewaysim.zookeeper;

import org.jspecify.annotations.NullMarked;
