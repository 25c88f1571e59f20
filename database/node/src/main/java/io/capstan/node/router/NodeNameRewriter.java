package io.capstan.node.router;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.TransactionResult;
import io.capstan.node.catalog.Catalog;

/// Replaces node ids by node names in the messages that go to clients. Replicas write ids into
/// their messages because they know no names.
public final class NodeNameRewriter {
    private NodeNameRewriter() {}

    public static NodeOutcome rewrite(NodeOutcome outcome, Catalog catalog) {
        if (outcome instanceof Outcome.Done done
                && !(done.result() instanceof TransactionResult.Aborted)) return done;
        return outcome instanceof Outcome.Unknown(String reason)
                ? new Outcome.Unknown(rewrite(reason, catalog))
                : NodeOutcome.mapRefusal(
                        outcome,
                        refusal -> refusal.withMessage(rewrite(refusal.message(), catalog)));
    }

    private static String rewrite(String text, Catalog catalog) {
        String plain = text;
        for (NodeEntry node : catalog.nodes())
            plain = plain.replace(node.id().toString(), node.name());
        return plain;
    }
}
