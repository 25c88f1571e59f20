package io.capstan.sql.store;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.request.Outcome;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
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
