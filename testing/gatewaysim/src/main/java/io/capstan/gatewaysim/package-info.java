/// Workloads that run the gateways for DynamoDB, CQL and etcd in the simulator.
@NullMarked
package io.capstan.gatewaysim;

import org.jspecify.annotations.NullMarked;
