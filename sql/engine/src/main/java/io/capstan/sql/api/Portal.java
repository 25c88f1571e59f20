package io.capstan.sql.api;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One run of a statement. Other statements may run between two of its rows. It ends with its
/// transaction at the latest.
public interface Portal {
    /// Tells the portal, before the first [#next], that all its rows will be read and that
    /// [SqlSession#sync] follows at once. If it is also the first statement of an implicit
    /// transaction, it may commit before it returns a row, and so retry a commit that fails.
    void markLastBeforeSync();

    /// Tells the portal that the next so many rows will be read, and perhaps no more. If that comes
    /// before [#offer] and the first [#next], a query in a block locks only the rows that are read.
    default void expectRows(int count) {}

    /// Offers the run of a [PreparedStatement#isShort] statement, before the first [#next]. Never
    /// waits. `then` is called once, on the event loop, perhaps before this returns; until then the
    /// session gets no other call.
    ///
    /// After [Offer#COMPLETED], nothing of this portal waits, nor do [PreparedStatement#columns]
    /// and, after [#markLastBeforeSync], [SqlSession#sync]. A failure is thrown by [#next].
    default void offer(Consumer<Offer> then) {
        then.accept(Offer.DECLINED);
    }

    /// Returns the next row, or null after the last. The first call runs the statement, whether or
    /// not it has a result set.
    @Nullable Object @Nullable [] next();

    /// What the statement did, such as `INSERT 0 3`. Known once [#next] has returned null.
    String commandTag();

    /// Releases what the portal holds. Allowed at any time, also after its transaction has ended.
    void close();
}
