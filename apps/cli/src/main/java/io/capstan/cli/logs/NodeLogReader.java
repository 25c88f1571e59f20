package io.capstan.cli.logs;

import io.capstan.cli.status.AdminClient.AdminResponse;
import io.capstan.server.telemetry.LogCursor;
import io.capstan.server.telemetry.LogPage;
import io.capstan.server.telemetry.StampedLine;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Reads the answers of one node: keeps its cursor, and tells the user about every gap, and once
/// about each reason why its lines are missing.
final class NodeLogReader {
    private static final int NOT_FOUND = 404;

    private final String node;
    private final String trace;
    private final LineFilter filter;
    private final Consumer<String> notices;
    private LogCursor cursor = LogCursor.START;
    private String problem = "";

    /// `trace`: empty for all lines.
    NodeLogReader(String node, String trace, LineFilter filter, Consumer<String> notices) {
        this.node = node;
        this.trace = trace;
        this.filter = filter;
        this.notices = notices;
    }

    /// The page to request next.
    String nextPage() {
        return "/logs?after=" + cursor + (trace.isEmpty() ? "" : "&trace=" + trace);
    }

    /// Whether the last request failed.
    boolean isFailing() {
        return !problem.isEmpty();
    }

    /// The wanted lines in the answer to [#nextPage]; `answer` is empty if there was none.
    List<StampedLine> read(Optional<AdminResponse> answer) {
        Optional<LogPage> page =
                answer.filter(AdminResponse::isOk).flatMap(good -> LogPage.parse(good.body()));
        String now = page.isPresent() ? "" : problemOf(answer);
        if (!now.equals(problem))
            notices.accept(node + (now.isEmpty() ? " answers again" : " " + now));
        problem = now;
        return page.map(this::read).orElse(List.of());
    }

    private static String problemOf(Optional<AdminResponse> answer) {
        if (answer.isEmpty()) return "does not answer; its lines are missing";
        if (answer.get().status() == NOT_FOUND)
            return "runs a release that does not serve its log; upgrade it, or read its standard"
                    + " error";
        if (answer.get().isOk()) return "answers with something else than a log";
        return "does not serve its log: " + answer.get().errorText();
    }

    private List<StampedLine> read(LogPage page) {
        if (page.interrupted())
            notices.accept(
                    node
                            + " has restarted without an orderly stop; its last lines before that"
                            + " may be only on its standard error");
        if (page.dropped() > 0 && mayLackWantedLines(page))
            notices.accept(
                    node
                            + " has dropped "
                            + page.dropped()
                            + (cursor.equals(LogCursor.START)
                                    ? " older lines"
                                    : " lines before they were read")
                            + (trace.isEmpty() ? "" : ", perhaps of this trace"));
        cursor = page.next();
        return page.lines().stream().filter(line -> filter.admits(line.line())).toList();
    }

    private boolean mayLackWantedLines(LogPage page) {
        return page.lines().isEmpty()
                || !page.lines().getFirst().line().time().isBefore(filter.since());
    }
}
