package io.capstan.node.control;

import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.NoMessage;

/// One step of the [JobRunner]: its time, and where its calls go.
record Turn(CurrentTime now, Outbox<NoMessage> out) {}
