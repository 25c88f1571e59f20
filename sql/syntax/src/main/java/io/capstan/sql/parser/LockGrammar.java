package io.capstan.sql.parser;

import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TableLockMode;
import java.util.List;

/// LOCK TABLE.
final class LockGrammar {
    private LockGrammar() {}

    static Statement lock(Tokens in) {
        in.expect("lock");
        in.accept("table");
        List<QualifiedName> tables = in.list(NameGrammar::table);
        TableLockMode mode = TableLockMode.ACCESS_EXCLUSIVE;
        if (in.accept("in")) {
            mode = mode(in);
            in.expect("mode");
        }
        return new Command.Lock(tables, mode, !in.accept("nowait"));
    }

    private static TableLockMode mode(Tokens in) {
        if (in.accept("access"))
            return isShare(in) ? TableLockMode.ACCESS_SHARE : TableLockMode.ACCESS_EXCLUSIVE;
        if (in.accept("row"))
            return isShare(in) ? TableLockMode.ROW_SHARE : TableLockMode.ROW_EXCLUSIVE;
        if (!isShare(in)) return TableLockMode.EXCLUSIVE;
        if (in.acceptPhrase("update", "exclusive")) return TableLockMode.SHARE_UPDATE_EXCLUSIVE;
        return in.acceptPhrase("row", "exclusive")
                ? TableLockMode.SHARE_ROW_EXCLUSIVE
                : TableLockMode.SHARE;
    }

    /// Reads SHARE or EXCLUSIVE.
    private static boolean isShare(Tokens in) {
        if (in.accept("share")) return true;
        in.expect("exclusive");
        return false;
    }
}
