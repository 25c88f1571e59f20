package io.capstan.server.security;

import io.capstan.client.net.security.CertificateFiles;
import io.capstan.client.net.security.CredentialsException;
import io.capstan.client.net.security.TlsContext;
import io.capstan.server.port.PortFailure;
import io.capstan.server.port.Supervisor;
import io.capstan.server.telemetry.Telemetry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Keeps a node's certificates current: loads renewed files, and warns before they expire. Files
/// that cannot be used never replace those in use.
final class NodeCertificates implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration WARNING_INTERVAL = Duration.ofHours(12);

    private final Path folder;
    private final Telemetry telemetry;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("capstan-certificates").daemon().factory());
    private volatile TlsContext current;
    private Instant lastWarning = Instant.EPOCH;
    private String lastProblem = "";

    NodeCertificates(Path folder, Telemetry telemetry) {
        this.folder = folder;
        this.telemetry = telemetry;
        try {
            current = new TlsContext(folder, Optional.of(CertificateFiles.ofNode(folder)));
        } catch (CredentialsException e) {
            throw new PortFailure(String.valueOf(e.getMessage()), e);
        }
        var _ =
                timer.scheduleWithFixedDelay(
                        () -> Supervisor.run(this::check, timer::isShutdown),
                        0,
                        CHECK_INTERVAL.toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    TlsContext current() {
        return current;
    }

    private void check() {
        try {
            current.renewed().ifPresent(this::use);
            lastProblem = "";
        } catch (CredentialsException e) {
            String problem = "the node keeps its earlier certificates: " + e.getMessage();
            if (!problem.equals(lastProblem)) telemetry.logCertificateProblem(problem);
            lastProblem = problem;
        }
        if (Duration.between(lastWarning, Instant.now()).abs().compareTo(WARNING_INTERVAL) < 0)
            return;
        lastWarning = Instant.now();
        telemetry.certificateExpires(current.expiry());
        current.warnings().forEach(telemetry::logCertificateProblem);
    }

    private void use(TlsContext renewed) {
        current = renewed;
        lastWarning = Instant.EPOCH;
        telemetry.logCertificateLoaded(
                "loaded the certificates in " + folder + ", valid until " + renewed.expiry());
    }

    @Override
    public void close() {
        timer.close();
    }
}
