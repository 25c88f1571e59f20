package io.capstan.client.gateway;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import java.util.List;

/// Closes a gateway's table while a restore writes its rows. A command that ran on half of them
/// would break the restored structures.
///
/// The mark takes the place of the row that every command reads first. So the restore opens the
/// table again by restoring that row.
@Internal
public final class LoadingMark {
    /// That of the first partition, which every closed table has.
    public static final Bytes KEY = keyIn(Bytes.ofLong(0));

    public static final Bytes VALUE = Bytes.wrap(new byte[] {0});

    private LoadingMark() {}

    public static Bytes keyIn(Bytes keyInPartition) {
        return keyInPartition
                .slice(0, Math.min(Long.BYTES, keyInPartition.length()))
                .concat(Bytes.utf8("s"));
    }

    /// See [GatewayDescription#markKeys]. The mark must apply to the table.
    public static List<Bytes> keysOf(String table) {
        return GatewayKind.keeping(table, true).orElseThrow().markKeys(table);
    }

    public static boolean isKey(String table, Bytes key) {
        if (!key.equals(keyIn(key))) return false;
        List<Bytes> fixed = keysOf(table);
        return fixed.isEmpty() || fixed.contains(key);
    }

    public static boolean appliesTo(String table, boolean keepsPrefixes) {
        return GatewayKind.keeping(table, keepsPrefixes)
                .filter(GatewayDescription::closesInRestore)
                .isPresent();
    }
}
