package io.capstan.node.control;

import io.capstan.core.actor.Outbox;
import io.capstan.core.time.CurrentTime;
import io.capstan.node.catalog.NoMessage;

/// One step of the [JobRunner]: its time, and where its calls go.
record Turn(CurrentTime now, Outbox<NoMessage> out) {}
