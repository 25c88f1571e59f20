package io.capstan.cli.upgrade;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.compat.Corrections;
import io.capstan.cli.status.StatusQuery;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.format.SupportedVersions;
import io.capstan.json.JsonObject;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.health.VersionReport;
import io.capstan.sqlstore.SqlTableNames;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/// Shows or raises the cluster's version for a command, and returns its exit code.
record VersionActions(Terminal terminal, ServerOptions server, String command, boolean json) {
    /// How long raising may take once nothing stands in its way.
    private static final Duration RAISING = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(200);

    /// Prints the version, and for people these `details` before it.
    int show(Function<ClusterReport, List<String>> details) {
        return withReport(cluster -> {
            if (!json) details.apply(cluster).forEach(terminal.out()::println);
            if (cluster.version().canBeRaised()) listWeakLevels(cluster.version());
            listCorrections(cluster.version());
            int code = print(cluster.version());
            terminal.out().flush();
            int own = SupportedVersions.OF_THIS_PROGRAM.newest();
            if (!json && cluster.version().newest() < own)
                terminal.err()
                        .println(
                                "next: restart one node after the other with this program, which supports version "
                                        + own);
            return code;
        });
    }

    int raise() {
        return withReport(cluster -> {
            VersionReport report = cluster.version();
            if (report.newest() <= report.active()) return print(report);
            if (!report.canBeRaised()) return failed("not raised: " + report.line());
            listWeakLevels(report);
            return server.withClient(
                    terminal,
                    client -> {
                        client.raiseVersion(Math.toIntExact(report.newest()));
                        return awaitVersion(report.newest());
                    });
        });
    }

    /// Most come with the program, so they are listed before any node has it.
    private void listCorrections(VersionReport report) {
        if (report.active() >= Feature.SCHEMA_LEASES.since()) return;
        var _ =
                server.withClient(
                        terminal,
                        client -> {
                            Corrections.lines(client, report.active())
                                    .forEach((json ? terminal.err() : terminal.out())::println);
                            return ExitCode.OK;
                        });
    }

    private void listWeakLevels(VersionReport report) {
        int since = Feature.LOCAL_STATEMENTS.since();
        if (report.active() >= since || report.newest() < since) return;
        var out = json ? terminal.err() : terminal.out();
        var _ =
                server.withClient(
                        terminal,
                        client -> {
                            SortedMap<String, Consistency> levels =
                                    SqlTableNames.withWeakLevels(client);
                            if (levels.isEmpty()) return ExitCode.OK;
                            out.println(
                                    "From version "
                                            + since
                                            + " on, SQL reads these tables at their own level:");
                            levels.forEach(
                                    (name, level) -> out.println("  " + name + ": " + level));
                            out.println(
                                    "To keep a table's reads as they are: ALTER TABLE ... SET (consistency = 'linearizable'), or capstan table alter");
                            return ExitCode.OK;
                        });
    }

    private int awaitVersion(long version) {
        long until = System.nanoTime() + RAISING.toNanos();
        while (true) {
            Optional<VersionReport> now = StatusQuery.of(server).map(ClusterReport::version);
            if (now.isPresent() && now.get().active() >= version) return print(now.get());
            if (System.nanoTime() > until || Thread.interrupted()) {
                now.ifPresent(this::print);
                return ExitCode.UNKNOWN;
            }
            LockSupport.parkNanos(this, PAUSE.toNanos());
        }
    }

    private int withReport(Function<ClusterReport, Integer> action) {
        return StatusQuery.of(server)
                .map(action)
                .orElseGet(() -> failed("no node answers at " + server.addresses()));
    }

    private int print(VersionReport report) {
        terminal.out().println(json ? json(report) : report.line());
        return ExitCode.OK;
    }

    private static String json(VersionReport report) {
        return new JsonObject()
                .put("cluster_version", report.active())
                .put("wanted", report.wanted())
                .put("newest", report.newest())
                .put("can_be_raised", report.canBeRaised())
                .put("obstacles", report.obstacles())
                .toString();
    }

    private int failed(String why) {
        terminal.err().println(command + ": " + why);
        return ExitCode.FAILED;
    }
}
