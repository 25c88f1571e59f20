package io.capstan.sql.inverted;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.relation.TokenQuery;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The keys of one part of an inverted index. An entry's key is the storage id, the number of the
/// part, a token, and then the key of its row, as in any index that is not unique.
///
/// A value without tokens has one entry that says so. NULL has none.
public record TokenKeys(int storageId, int part) {
    /// The rest of a longer token is replaced by a hash, so a token of any length fits a key.
    static final int MAX_TOKEN_BYTES = 128;

    private static final int NO_TOKEN = 0;
    private static final int TOKEN = 1;

    /// Each distinct key once, without the key of the row.
    public Set<Bytes> keys(List<Bytes> tokens) {
        var keys = new LinkedHashSet<Bytes>();
        for (Bytes token : tokens) keys.add(key(token));
        if (keys.isEmpty()) keys.add(start(NO_TOKEN).take());
        return keys;
    }

    TokenQuery all(List<Bytes> tokens) {
        return TokenQuery.allOf(tokens.stream().map(token -> any(List.of(token))).toList());
    }

    TokenQuery any(List<Bytes> tokens) {
        return new TokenQuery.Entries(tokens.stream().map(this::key).toList());
    }

    TokenQuery startingWith(Bytes prefix) {
        return new TokenQuery.Entries(List.of(beginning(prefix).take()));
    }

    TokenQuery withoutTokens() {
        return new TokenQuery.Entries(List.of(start(NO_TOKEN).take()));
    }

    /// A zero byte in a token is followed by `FF`, and the one that ends the token is not.
    private Bytes key(Bytes token) {
        WireWriter out = beginning(token).u8(0);
        return (token.length() > MAX_TOKEN_BYTES ? out.u8(1).i64(hash(0, token)) : out.u8(0))
                .take();
    }

    private WireWriter beginning(Bytes token) {
        WireWriter out = start(TOKEN);
        for (int i = 0; i < Math.min(token.length(), MAX_TOKEN_BYTES); i++) {
            out.u8(token.at(i) & 0xff);
            if (token.at(i) == 0) out.u8(0xff);
        }
        return out;
    }

    private WireWriter start(int kind) {
        return new WireWriter(32).i32(storageId).u8(part).u8(kind);
    }

    /// FNV-1a, continued from an earlier hash.
    static long hash(long earlier, Bytes bytes) {
        long hash = earlier ^ 0xcbf29ce484222325L;
        for (int i = 0; i < bytes.length(); i++)
            hash = (hash ^ (bytes.at(i) & 0xff)) * 0x100000001b3L;
        return hash;
    }
}
