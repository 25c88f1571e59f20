/// A client's side of Kafka's protocol, for the workload, the simulated operator and the verifier.
/// It shares no code with the gateway.
@NullMarked
package io.capstan.gatewaysim.kafka.wire;

import org.jspecify.annotations.NullMarked;
