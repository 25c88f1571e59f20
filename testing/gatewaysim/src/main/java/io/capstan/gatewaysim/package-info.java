/// Workloads that run the gateways for DynamoDB, CQL, etcd and Redis in the simulator.
@NullMarked
package io.capstan.gatewaysim;

import org.jspecify.annotations.NullMarked;
