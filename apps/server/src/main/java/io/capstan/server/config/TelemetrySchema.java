package io.capstan.server.config;

import io.capstan.server.telemetry.LogFormat;
import java.util.List;

/// Settings of logging and tracing.
final class TelemetrySchema {
    /// The format of log lines.
    static final Setting<LogFormat> LOG_FORMAT =
            Setting.of(
                    "telemetry.log_format",
                    "--log-format",
                    new EnumType<>(LogFormat.class),
                    new DefaultValue.Fixed<>(LogFormat.AUTO),
                    "The format of log lines on standard error. auto: text on a terminal,"
                            + " otherwise one JSON object per line.");

    static final Setting<String> OTLP_ENDPOINT =
            Setting.of(
                    "trace.otlp_endpoint",
                    "",
                    new HttpUrlType(),
                    new DefaultValue.None<>(),
                    "The URL that receives spans of traced requests by OTLP over HTTP; without"
                            + " it, none are sent.");

    static final Setting<String> LOG_OTLP_ENDPOINT =
            Setting.of(
                    "log.otlp_endpoint",
                    "",
                    new HttpUrlType(),
                    new DefaultValue.None<>(),
                    "The URL that receives log lines by OTLP over HTTP, usually ending in /v1/logs;"
                            + " without it, none are sent.");

    static final List<Setting<?>> ALL = List.of(LOG_FORMAT, OTLP_ENDPOINT, LOG_OTLP_ENDPOINT);

    private TelemetrySchema() {}
}
