package io.capstan.redis.data;

import io.capstan.redis.command.Call;
import io.capstan.redis.resp.Reply;
import java.util.List;
import java.util.stream.Stream;

/// Replies with members and their values or scores.
public final class Pairs {
    private Pairs() {}

    /// RESP 3 gets an array for each pair, and RESP 2 one flat array.
    public static Reply reply(Call call, Stream<List<Reply>> pairs) {
        Stream<Reply> items =
                call.isResp3() ? pairs.map(Reply.Array::new) : pairs.flatMap(List::stream);
        return new Reply.Array(items.toList());
    }
}
