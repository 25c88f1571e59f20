package io.capstan.sql.session.setting;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.SessionToken;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvReplicas;
import io.capstan.sql.store.ReadSession;

/// Lets a connection's reads carry the value of `capstan.session_token`.
public final class TokenSetting {
    private final KvReplicas replicas;
    private final ReadSession reads;

    public TokenSetting(KvReplicas replicas, ReadSession reads) {
        this.replicas = replicas;
        this.reads = reads;
    }

    /// Throws unless the text is empty, or a token that this cluster can have given out.
    void check(String text) {
        if (!text.isEmpty()
                && replicas.importToken(text)
                        instanceof ParseResult.Invalid<SessionToken>(String why))
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, why);
    }

    void use(String checked) {
        reads.carry(checked.isEmpty() ? SessionToken.NONE : replicas.decodeToken(checked));
    }

    /// With all that the node has seen since.
    String show() {
        return replicas.exportToken(reads.carried());
    }
}
