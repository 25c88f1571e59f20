/// Gateways on simulated nodes, and their clients' connections.
///
/// Tests use [io.capstan.sim.gateway.GatewayCluster]; workloads use
/// [io.capstan.sim.gateway.GatewayNodes].
@NullMarked
package io.capstan.sim.gateway;

import org.jspecify.annotations.NullMarked;
