package io.capstan.node.dispatch;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/// What nodes send each other for a round of [ClockRounds], whose number both messages have.
sealed interface ClockMessage {
    int QUESTION = 1;
    int ANSWER = 2;

    /// Goes to every node that does not seem dead.
    ///
    /// @param asked the nodes that answer for themselves, with the sender
    /// @param absent the only other one, or [NodeId#NONE]
    record Question(long round, NodeId absent, List<NodeId> asked) implements ClockMessage {}

    /// What one node knows.
    ///
    /// @param newest later than every entry that the node has applied; zero if it cannot vouch for
    ///   the nodes that are not asked, or for its own time before a restart
    record Answer(long round, HybridTime newest, long catalogVersion) implements ClockMessage {}

    default Bytes encode() {
        var out = new WireWriter();
        switch (this) {
            case Question(long round, NodeId absent, List<NodeId> asked) -> {
                out.u8(QUESTION).i64(round).i64(absent.value()).varint(asked.size());
                asked.forEach(node -> out.i64(node.value()));
            }
            case Answer answer ->
                    out.u8(ANSWER)
                            .i64(answer.round)
                            .i64(answer.newest.value())
                            .varint(answer.catalogVersion);
        }
        return out.take();
    }

    static ClockMessage decode(Bytes body) {
        var in = new WireReader(body);
        ClockMessage message =
                switch (in.u8()) {
                    case QUESTION -> new Question(in.i64(), new NodeId(in.i64()), readNodes(in));
                    case ANSWER -> new Answer(in.i64(), new HybridTime(in.i64()), in.varint());
                    default -> throw new MalformedDataException("unknown message about clocks");
                };
        in.requireEnd();
        return message;
    }

    private static List<NodeId> readNodes(WireReader in) {
        List<NodeId> nodes = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) nodes.add(new NodeId(in.i64()));
        return nodes;
    }
}
