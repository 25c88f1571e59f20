package io.capstan.server.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.server.admin.AdminQuery;
import io.capstan.server.security.Caller;
import io.capstan.sql.activity.LockGroup;
import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.syntax.TableLockMode;
import io.capstan.sql.table.transaction.TableLocks;
import io.capstan.sql.table.write.CommandProgress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SessionPagesTest {
    private static final NodeId SELF = new NodeId(7);
    private static final Map<String, String> FOR_SELF = Map.of("capstan-node", SELF.toString());

    private static int status(boolean isSecure, Caller caller, Map<String, String> headers) {
        var pages =
                new SessionPages(new NodeSessions("n1", () -> SELF, Optional.empty()), isSecure);
        return pages.handle(new AdminQuery("POST", SessionPages.LIST, "", headers, "", caller))
                .toCompletableFuture()
                .join()
                .status();
    }

    @Test
    void aSecureNodeAnswersOnlyOtherNodes() {
        assertThat(status(true, Caller.INTERNAL, FOR_SELF)).isEqualTo(200);
        assertThat(status(true, new Caller("root", "admin", "127.0.0.1"), FOR_SELF)).isEqualTo(403);
    }

    @Test
    void aRequestFromABrowserOrForAnotherNodeIsRefused() {
        var anybody = new Caller("", "admin", "");
        assertThat(status(false, anybody, FOR_SELF)).isEqualTo(200);
        assertThat(status(false, anybody, Map.of("capstan-node", "n8"))).isEqualTo(403);
        assertThat(
                        status(
                                false,
                                anybody,
                                Map.of("capstan-node", SELF.toString(), "origin", "null")))
                .isEqualTo(403);
    }

    @Test
    void aReportArrivesUnchanged() {
        var rows =
                new LockGroup(
                        "sql.shop",
                        Bytes.utf8("rows"),
                        true,
                        LockGroup.Status.HELD,
                        Bytes.ofLong(8));
        var session =
                new SessionReport(
                        1,
                        new SessionReport.Origin("n1", "127.0.0.1", 2),
                        "ann",
                        "shop",
                        "psql",
                        3,
                        new SessionReport.Progress(SessionReport.State.ACTIVE, "lock t", 4, 5, 6),
                        SessionReport.Wait.RELATION_LOCK,
                        7,
                        List.of(rows),
                        List.of(new TableLocks.Entry(9, TableLockMode.SHARE, false)),
                        new SessionReport.Work(
                                List.of(10),
                                new CommandProgress.Report(
                                        "REINDEX", 10, 11, "initializing", 12, 13, 14),
                                List.of(15L)));
        var report = new NodeSessions.Report(List.of(session), true);
        assertThat(SessionMessages.decodeReport(SessionMessages.encode(report))).isEqualTo(report);
    }
}
