package io.capstan.sql.tentative;

import io.capstan.core.consistency.Consistency;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvSides.Side;
import io.capstan.sql.table.transaction.Database;
import java.util.List;
import java.util.function.Function;

/// Drops journals. The majority cannot know what an absent side has committed, so a journal goes
/// only after it has confirmed that it is idle and will never open again, or with explicit consent.
public record JournalRemoval(Database database) {
    /// Before the database is dropped, or stops continuing.
    public void ofAllSides() {
        List<Side> sides = sides();
        // If one side is absent, the others should stay as they are.
        sides.forEach(side -> requireIdle(side, Journal::head));
        sides.forEach(side -> remove(side, false));
    }

    public void ofSide(String name, boolean discardsJournal) {
        remove(
                sides().stream()
                        .filter(side -> side.name().equals(name))
                        .findFirst()
                        .orElseThrow(() ->
                                SqlErrors.of(
                                                SqlState.UNDEFINED_OBJECT,
                                                "database \"%s\" has no side \"%s\"",
                                                database.name(),
                                                name)
                                        .withHint("See the view capstan_sides.")),
                discardsJournal);
    }

    /// Before a database gets the name of one whose tables were dropped by hand. It would replay
    /// that one's commits.
    public void requireNoneLeft() {
        List<String> left = sides().stream().map(side -> side.journal().table()).toList();
        if (!left.isEmpty())
            throw SqlErrors.of(
                            SqlState.OBJECT_IN_USE,
                            "an earlier database \"%s\" has left the journals %s",
                            database.name(),
                            left)
                    .withHint(
                            "Drop each with capstan table drop. That gives up its tentative commits.");
    }

    public List<Side> sides() {
        return database.store().sides().of(database.name(), Consistency.LINEARIZABLE);
    }

    private void remove(Side side, boolean discardsJournal) {
        if (!discardsJournal) requireIdle(side, Journal::retire);
        ReplayPosition.end(database, side.journal().slot());
        database.store().dropKeyspace(side.journal().table());
    }

    private void requireIdle(Side side, Function<Journal, JournalHead> ask) {
        try {
            if (!ask.apply(new Journal(database, side.journal())).isInUse()) return;
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.UNAVAILABLE) throw failure;
        }
        throw SqlErrors.of(
                        SqlState.OBJECT_IN_USE,
                        "side %s is out of reach or has not finished its replay, so it may hold tentative commits of database \"%s\"",
                        side.name(),
                        database.name())
                .withHint(
                        SqlErrors.format(
                                "Wait for it. If it is lost for good, give up its commits: in that database, SELECT capstan_remove_side('%s', true).",
                                side.name()));
    }
}
