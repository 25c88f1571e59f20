package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import io.capstan.sql.syntax.TransactionControl.IsolationLevel;
import io.capstan.sql.syntax.TransactionControl.Modes;

/// BEGIN, COMMIT, ROLLBACK and savepoints.
final class TransactionGrammar {
    private TransactionGrammar() {}

    static Statement begin(Tokens in) {
        boolean start = in.acceptPhrase("start", "transaction");
        if (!start) {
            skipVerb(in);
        }
        return new TransactionControl.Begin(
                in.atStatementEnd() ? new Modes(null, null, null, null) : modes(in), start);
    }

    static Statement commit(Tokens in) {
        if (in.at("commit", "prepared")) {
            throw in.unsupported("COMMIT PREPARED");
        }
        skipVerb(in);
        return new TransactionControl.Commit(chain(in));
    }

    static Statement rollback(Tokens in) {
        if (in.at("rollback", "prepared")) {
            throw in.unsupported("ROLLBACK PREPARED");
        }
        boolean abort = in.at("abort");
        skipVerb(in);
        return !abort && in.accept("to")
                ? new TransactionControl.RollbackTo(savepointName(in))
                : new TransactionControl.Rollback(chain(in));
    }

    static Statement savepoint(Tokens in) {
        in.expect("savepoint");
        return new TransactionControl.Savepoint(NameGrammar.name(in));
    }

    static Statement release(Tokens in) {
        in.expect("release");
        return new TransactionControl.Release(savepointName(in));
    }

    static Modes modes(Tokens in) {
        IsolationLevel isolation = null;
        Boolean readOnly = null;
        Boolean deferrable = null;
        Expr systemTime = null;
        do {
            if (in.acceptPhrase("isolation", "level")) {
                isolation = isolationLevel(in);
            } else if (SystemTimeGrammar.isAt(in)) {
                systemTime = SystemTimeGrammar.time(in);
            } else if (in.accept("read")) {
                readOnly = in.expectAny("only", "write").equals("only");
            } else {
                deferrable = !in.accept("not");
                in.expect("deferrable");
            }
        } while (in.accept(",") || !in.atStatementEnd());
        return new Modes(isolation, readOnly, deferrable, systemTime);
    }

    private static IsolationLevel isolationLevel(Tokens in) {
        if (in.accept("serializable")) {
            return IsolationLevel.SERIALIZABLE;
        }
        if (in.acceptPhrase("repeatable", "read")) {
            return IsolationLevel.REPEATABLE_READ;
        }
        in.expect("read");
        return in.expectAny("committed", "uncommitted").equals("committed")
                ? IsolationLevel.READ_COMMITTED
                : IsolationLevel.READ_UNCOMMITTED;
    }

    private static void skipVerb(Tokens in) {
        in.next();
        in.acceptAny("work", "transaction");
    }

    private static boolean chain(Tokens in) {
        if (!in.accept("and")) {
            return false;
        }
        boolean chain = !in.accept("no");
        in.expect("chain");
        return chain;
    }

    private static String savepointName(Tokens in) {
        if (in.following().isName()) {
            in.accept("savepoint");
        }
        return NameGrammar.name(in);
    }
}
