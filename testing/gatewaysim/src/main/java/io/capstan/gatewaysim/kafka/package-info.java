/// The workload `kafka`.
@NullMarked
package io.capstan.gatewaysim.kafka;

import org.jspecify.annotations.NullMarked;
