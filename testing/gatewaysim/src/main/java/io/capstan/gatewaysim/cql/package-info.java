/// CQL under faults: clients that speak the native protocol to the gateways of a simulated cluster,
/// and the laws that they check. Each [Program] has tables and laws of its own.
@NullMarked
package io.capstan.gatewaysim.cql;

import org.jspecify.annotations.NullMarked;
