/// The workload `redis`: clients that speak RESP, and the laws that they can check.
@NullMarked
package io.capstan.gatewaysim.redis;

import org.jspecify.annotations.NullMarked;
