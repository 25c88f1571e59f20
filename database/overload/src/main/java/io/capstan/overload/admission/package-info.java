/// Decides when a node works on the requests of its clients, and which ones it refuses. Start at
/// [io.capstan.overload.admission.Admission].
///
/// Two limits follow the measured delay, and move the queue from wherever it builds up to the
/// node's entrance: `TurnBudget` for the node's own processor, and `ServiceWindow` for everything
/// that an answer waits for. `WritePace` follows the backlog of the store. They only delay. At the
/// entrance, requests are served by class and table, and [io.capstan.core.overload.QueueDelay]
/// decides when waiting is pointless.
///
/// Nichols and Jacobson, "Controlling Queue Delay" (2012); Brakmo and Peterson, "TCP Vegas" (1995);
/// Bronson et al., "Metastable Failures in Distributed Systems" (2021).
@NullMarked
package io.capstan.overload.admission;

import org.jspecify.annotations.NullMarked;
