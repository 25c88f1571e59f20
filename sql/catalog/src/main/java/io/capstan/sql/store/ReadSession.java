package io.capstan.sql.store;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.request.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What one connection adds to its reads, and what it learns from their answers.
public final class ReadSession {
    /// The level that has answered, and the greatest possible age of the rows if that is known.
    public record Receipt(Consistency level, Optional<Duration> staleness) {
        /// What holds for both answers together.
        Receipt and(Receipt other) {
            Consistency common =
                    level.isAtLeast(other.level)
                            ? other.level
                            : other.level.isAtLeast(level) ? level : Consistency.EVENTUAL;
            return new Receipt(
                    common,
                    staleness.flatMap(
                            own -> other.staleness.map(its -> own.compareTo(its) > 0 ? own : its)));
        }
    }

    private SessionToken carried = SessionToken.NONE;
    private SessionToken written = SessionToken.NONE;
    private @Nullable Receipt last;
    private boolean isOfThisStatement;
    private volatile Object statement = new Object();
    private @Nullable LevelChoice hint;
    private long lossesAtConnection = -1;
    private final Map<Long, Long> toldLosses = new TreeMap<>();
    private boolean isReportingLoss;

    /// Makes it a user's connection, opened after the node had found so many losses of writes.
    public void connect(long losses) {
        lossesAtConnection = losses;
    }

    public boolean isOfConnection() {
        return lossesAtConnection >= 0;
    }

    public boolean knowsLoss(long table, long number) {
        return number <= toldLosses.getOrDefault(table, lossesAtConnection);
    }

    public void tellOfLoss(long table, long number, UnaryOperator<SessionToken> forgetting) {
        toldLosses.put(table, number);
        written = forgetting.apply(written);
        isReportingLoss = true;
    }

    /// Then the statement must fail, and not try again.
    public boolean isReportingLoss() {
        return isReportingLoss;
    }

    ReadSession withoutToken() {
        var copy = new ReadSession();
        copy.written = written;
        return copy;
    }

    /// The level that the running statement names itself.
    public @Nullable LevelChoice hint() {
        return hint;
    }

    public void useHint(@Nullable LevelChoice ofStatement) {
        hint = ofStatement;
    }

    /// What its user has seen elsewhere. Nobody vouches for it, so only its own reads may carry it.
    public SessionToken carried() {
        return carried;
    }

    public void carry(SessionToken token) {
        carried = token;
    }

    /// The connection's own writes to available tables.
    public SessionToken written() {
        return written;
    }

    public void wrote(Outcome.Done answer) {
        written = written.advance(answer.shard(), answer.position(), answer.stamp());
    }

    public void beginStatement() {
        isOfThisStatement = false;
        isReportingLoss = false;
        statement = new Object();
    }

    /// For a read that may outlast its statement, as after a timeout. Its receipt is then ignored.
    public Consumer<Receipt> receiver() {
        Object asker = statement;
        return receipt -> {
            if (asker.equals(statement)) answered(receipt);
        };
    }

    public void answered(Receipt receipt) {
        last =
                isOfThisStatement && last != null && !last.equals(receipt)
                        ? last.and(receipt)
                        : receipt;
        isOfThisStatement = true;
    }

    /// That of the latest statement that has read a table.
    public Optional<Receipt> last() {
        return Optional.ofNullable(last);
    }
}
