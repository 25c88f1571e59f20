/// Workloads that run the gateways for DynamoDB, CQL, etcd, Redis, ZooKeeper and Kafka in the
/// simulator.
@NullMarked
package io.capstan.gatewaysim;

import org.jspecify.annotations.NullMarked;
