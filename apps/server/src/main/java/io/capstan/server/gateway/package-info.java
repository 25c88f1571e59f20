/// Runs the gateways for DynamoDB, CQL and etcd on a node's listener, with its users and metrics.
@NullMarked
package io.capstan.server.gateway;

import org.jspecify.annotations.NullMarked;
