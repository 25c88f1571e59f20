package io.capstan.node.router;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.TransactionResult;
import io.capstan.node.catalog.Catalog;

/// Replaces node ids by node names in the messages that go to clients. Replicas write ids into
/// their messages because they know no names.
public final class NodeNameRewriter {
    private NodeNameRewriter() {}

    public static Outcome rewrite(Outcome outcome, Catalog catalog) {
        return switch (outcome) {
            case Outcome.Refused(var code, String message) ->
                    new Outcome.Refused(code, rewrite(message, catalog));
            case Outcome.Unknown(String reason) -> new Outcome.Unknown(rewrite(reason, catalog));
            case Outcome.Done done
                    when done.result()
                            instanceof TransactionResult.Aborted(var code, String message) ->
                    done.withResult(new TransactionResult.Aborted(code, rewrite(message, catalog)));
            case Outcome.Done _, Outcome.Redirected _ -> outcome;
        };
    }

    private static String rewrite(String text, Catalog catalog) {
        String plain = text;
        for (NodeEntry node : catalog.nodes())
            plain = plain.replace(node.id().toString(), node.name());
        return plain;
    }
}
