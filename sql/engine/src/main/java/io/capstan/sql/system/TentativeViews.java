package io.capstan.sql.system;

import io.capstan.core.consistency.Consistency;
import io.capstan.sql.store.KvSides.Side;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.tentative.HeldAccess;
import io.capstan.sql.tentative.HeldTransaction;
import io.capstan.sql.tentative.HeldTransactions;
import io.capstan.sql.tentative.Hold;
import io.capstan.sql.tentative.Journal;
import io.capstan.sql.tentative.JournalHead;
import io.capstan.sql.tentative.RecordedUser;
import io.capstan.sql.tentative.ReplayPosition;
import io.capstan.sql.tentative.TentativeTransaction;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.time.DateTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `capstan_tentative`, which shows a database's owner its held transactions, and `capstan_sides`.
final class TentativeViews {
    /// What the view needs of a held transaction, whose record may be large.
    private record Held(
            long id,
            String side,
            RecordedUser user,
            long startMicros,
            int statements,
            int rows,
            List<Integer> tableOids,
            Hold hold) {
        Held shownTo(HeldAccess access) {
            String detail = access.shown(hold.detail(), user, tableOids);
            return new Held(
                    id,
                    side,
                    user,
                    startMicros,
                    statements,
                    rows,
                    tableOids,
                    new Hold(hold.cause(), detail, hold.behind()));
        }
    }

    /// @param head empty if the side does not answer
    /// @param replayed how many of its records are applied or held
    private record SideRow(Side side, Optional<JournalHead> head, long replayed) {
        String state() {
            return head.map(its ->
                            switch (its.state()) {
                                case IDLE -> side.missingShards() == 0 ? "idle" : "incomplete";
                                case OPEN -> "tentative";
                                case SEALED -> "replaying";
                                case RETIRED -> "retired";
                            })
                    .orElse("unreachable");
        }

        @Nullable Long waiting() {
            return head.map(its -> its.isInUse() ? Math.max(0, its.records() - replayed) : 0)
                    .orElse(null);
        }

        @Nullable Long base() {
            return head.filter(JournalHead::isInUse)
                    .map(its -> DateTimes.fromUnixMicros(its.base().millis() * 1_000))
                    .orElse(null);
        }
    }

    private TentativeViews() {}

    static SystemTable<?> held() {
        return SystemTable.inPgCatalog(
                        "capstan_tentative", 12_952, objects -> held(objects.session()))
                .column("id", SqlType.INT8, Held::id)
                .column(
                        "behind",
                        SqlType.INT8.array(),
                        held ->
                                ArrayValue.of(
                                        new ArrayList<@Nullable Object>(held.hold().behind())))
                .column("side", SqlType.TEXT, Held::side)
                .column("usename", SqlType.TEXT, held -> held.user().name())
                .column(
                        "started",
                        SqlType.TIMESTAMPTZ,
                        held -> DateTimes.fromUnixMicros(held.startMicros()))
                .column("statements", SqlType.INT8, held -> (long) held.statements())
                .column("rows_changed", SqlType.INT8, held -> (long) held.rows())
                .column(
                        "cause",
                        SqlType.TEXT,
                        held -> held.hold().cause().name().toLowerCase(Locale.ROOT))
                .column("detail", SqlType.TEXT, held -> held.hold().detail())
                .build();
    }

    private static Stream<Held> held(SystemSession session) {
        if (!session.access().ownsDatabase(session.database())) return Stream.empty();
        Database database = session.reachedDatabase();
        var access = new HeldAccess(session.access());
        return database
                .computeSeparately(transaction ->
                        new HeldTransactions(transaction, database.keyspace())
                                .all()
                                .map(TentativeViews::summary)
                                .toList())
                .stream()
                .map(held -> held.shownTo(access));
    }

    private static Held summary(HeldTransaction held) {
        TentativeTransaction record = held.record();
        return new Held(
                held.id(),
                held.side(),
                record.user(),
                record.startMicros(),
                record.steps().size() - 1,
                record.changes().size(),
                held.tableOids(),
                held.hold());
    }

    static SystemTable<?> sides() {
        return SystemTable.inPgCatalog(
                        "capstan_sides",
                        12_953,
                        objects -> sides(objects.session().reachedDatabase()))
                .column("side", SqlType.TEXT, row -> row.side().name())
                .column("state", SqlType.TEXT, SideRow::state)
                .column("waiting", SqlType.INT8, SideRow::waiting)
                .column("snapshot", SqlType.TIMESTAMPTZ, SideRow::base)
                .column("missing_shards", SqlType.INT8, row -> (long) row.side().missingShards())
                .build();
    }

    private static Stream<SideRow> sides(Database database) {
        return database.store().sides().of(database.name(), Consistency.EVENTUAL).stream()
                .map(side -> {
                    Optional<JournalHead> head = new Journal(database, side.journal()).headAtHand();
                    long replayed =
                            head.filter(JournalHead::isInUse)
                                    .map(its -> position(database, side).nextOf(its.episode()))
                                    .orElse(0L);
                    return new SideRow(side, head, replayed);
                });
    }

    private static ReplayPosition position(Database database, Side side) {
        return ReplayPosition.decode(
                database.store()
                        .getNewestAtHand(
                                database.keyspace(), ReplayPosition.key(side.journal().slot())));
    }
}
