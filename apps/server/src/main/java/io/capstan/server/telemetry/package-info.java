/// A node's observability: metrics ([io.capstan.server.telemetry.NodeMetrics]), log events
/// ([io.capstan.server.telemetry.LogEvents]) and traces of requests
/// ([io.capstan.server.telemetry.TraceBuffer]). Nothing here ever blocks the host.
@NullMarked
package io.capstan.server.telemetry;

import org.jspecify.annotations.NullMarked;
