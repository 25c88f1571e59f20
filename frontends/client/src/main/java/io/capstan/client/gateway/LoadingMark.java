package io.capstan.client.gateway;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;

/// Closes a gateway's table while a restore writes its rows. A command that ran on half of them
/// would break the restored structures.
///
/// The mark takes the place of the row that every command reads first. So the restore opens the
/// table again by restoring that row.
@Internal
public final class LoadingMark {
    public static final Bytes KEY = Bytes.ofLong(0).concat(Bytes.utf8("s"));
    public static final Bytes VALUE = Bytes.wrap(new byte[] {0});

    private LoadingMark() {}

    public static boolean appliesTo(String table, boolean keepsPrefixes) {
        return GatewayKind.keeping(table, keepsPrefixes)
                .filter(GatewayDescription::closesInRestore)
                .isPresent();
    }
}
