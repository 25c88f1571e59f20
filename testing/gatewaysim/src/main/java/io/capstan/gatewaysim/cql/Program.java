package io.capstan.gatewaysim.cql;

import java.util.List;
import java.util.function.Consumer;

/// Clients of some tables, and the laws of what they see.
interface Program {
    List<String> schema();

    /// Carries out one operation.
    void step(Runnable then);

    /// Reads everything after the faults have ended. It answers false to be asked again later.
    void audit(boolean isLastTry, Consumer<Boolean> then);
}
