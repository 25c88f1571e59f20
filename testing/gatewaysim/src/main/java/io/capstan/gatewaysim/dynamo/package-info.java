/// DynamoDB's gateway in the simulator: its clients and their laws.
@NullMarked
package io.capstan.gatewaysim.dynamo;

import org.jspecify.annotations.NullMarked;
