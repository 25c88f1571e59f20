package io.capstan.server.telemetry;

import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.trace.TraceStage;

/// A traced request reached a stage on this node, at this wall clock time in microseconds since
/// 1970.
record TracePoint(
        TraceContext trace,
        TraceStage stage,
        ActorAddress where,
        String detail,
        long micros,
        LogStamp stamp) {}
