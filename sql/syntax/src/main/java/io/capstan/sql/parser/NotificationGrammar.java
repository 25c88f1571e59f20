package io.capstan.sql.parser;

import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Statement;

/// LISTEN, UNLISTEN and NOTIFY.
final class NotificationGrammar {
    private NotificationGrammar() {}

    static Statement statement(Tokens in) {
        if (in.accept("listen")) return new Command.Listen(NameGrammar.name(in));
        if (in.accept("unlisten"))
            return new Command.Unlisten(in.accept("*") ? null : NameGrammar.name(in));
        in.expect("notify");
        String channel = NameGrammar.name(in);
        return new Command.Notify(channel, in.accept(",") ? LiteralGrammar.string(in) : "");
    }
}
