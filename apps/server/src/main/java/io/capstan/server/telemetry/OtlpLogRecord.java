package io.capstan.server.telemetry;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.logs.Severity;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.logs.data.LogRecordData;
import io.opentelemetry.sdk.resources.Resource;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// Adapts a log line to OpenTelemetry's exporter.
record OtlpLogRecord(StampedLine stamped) implements LogRecordData {
    private LogLine line() {
        return stamped.line();
    }

    @Override
    public Resource getResource() {
        return OtlpSpan.resourceOf(line().node());
    }

    @Override
    public InstrumentationScopeInfo getInstrumentationScopeInfo() {
        return InstrumentationScopeInfo.create(line().logger());
    }

    @Override
    public long getTimestampEpochNanos() {
        return ChronoUnit.NANOS.between(Instant.EPOCH, line().time());
    }

    @Override
    public long getObservedTimestampEpochNanos() {
        return getTimestampEpochNanos();
    }

    /// Invalid for a line without a trace.
    @Override
    public SpanContext getSpanContext() {
        return SpanContext.create(
                line().trace(),
                String.valueOf(line().fields().get(LogEvent.SPAN)),
                TraceFlags.getSampled(),
                TraceState.getDefault());
    }

    @Override
    public Severity getSeverity() {
        return Severity.valueOf(getSeverityText());
    }

    @Override
    public String getSeverityText() {
        return line().severity().name();
    }

    @Override
    public @Nullable String getEventName() {
        return line().event().isEmpty() ? null : line().event();
    }

    @Override
    @Deprecated
    public io.opentelemetry.sdk.logs.data.Body getBody() {
        return io.opentelemetry.sdk.logs.data.Body.string(line().body());
    }

    @Override
    public Attributes getAttributes() {
        AttributesBuilder attributes =
                Attributes.builder()
                        .put("hybrid_time", stamped.stamp().hybridTime())
                        .put("sequence", stamped.stamp().sequence());
        line().fields()
                .forEach((name, value) -> {
                    switch (value) {
                        case Number number -> attributes.put(name, number.longValue());
                        case Boolean truth -> attributes.put(name, truth);
                        default -> attributes.put(name, value.toString());
                    }
                });
        return attributes.build();
    }

    @Override
    public int getTotalAttributeCount() {
        return getAttributes().size();
    }
}
