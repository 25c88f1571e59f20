package io.capstan.redis.compare;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The intended differences from Valkey 9.1 in the commands that are generated.
///
/// These are hidden on both sides:
/// 1. `INCRBYFLOAT` and `HINCRBYFLOAT` add decimals exactly. Valkey's sums depend on the machine's
///    `long double`: 1000 + 0.1 is 1000.09999999999999998 on x86. See [#roundedSum].
/// 2. A score has the shortest digits that give it again. Valkey prints a few with more, and in
///    `ZSCAN` on a large set all with 17. See [#reprinted].
/// 3. A stored score of -0 is 0. Valkey keeps the sign only in a large set.
/// 4. `XINFO STREAM` reports no radix tree of Valkey's size, because there is none.
///
/// These are not generated: 5. A negative offset in the `LIMIT` of a range gives nothing. So it
/// does in Valkey for a small set; in a large one it counts from the end. 6. `LSET` refuses an
/// index beyond 32 bits that is outside the list. Valkey drops its high bits. 7. A score may be
/// hexadecimal, as in Redis 7.2. Valkey refuses that. 8. `XADD` and `XTRIM` with `~` may keep other
/// entries, because Valkey trims by its nodes. 9. The encoding and the order of a collection follow
/// from what it holds. In Valkey they also depend on what it has held, and on earlier commands such
/// as `SORT`. A string that Valkey embeds may be longer than the 44 bytes of Redis. 10. Cursors,
/// and the order of keys and of large hashes and sets, are those of another hash. 11. `COPY`
/// reaches no other database, and a key has at most 4,000 bytes.
final class Differences {
    /// The fields of `XINFO` that are times, or sizes of the radix tree.
    private static final List<String> VARYING =
            List.of(
                    "radix-tree-keys",
                    "radix-tree-nodes",
                    "idle",
                    "seen-time",
                    "inactive",
                    "active-time");

    private static final Pattern ANY_NUMBER = Pattern.compile("-?[\\d.]+(e[+-]\\d+)?");
    private static final Pattern ODD_NUMBER = Pattern.compile("-0|-?\\d[\\d.]{15,}(e[+-]\\d+)?");

    private Differences() {}

    static String roundedSum(String sum) {
        return new BigDecimal(sum)
                .round(new MathContext(14))
                .setScale(10, RoundingMode.HALF_EVEN)
                .stripTrailingZeros()
                .toPlainString();
    }

    static Reply hide(List<String> words, Reply reply) {
        return switch (words.getFirst()) {
            case "xinfo" -> withoutVarying(reply);
            case "xpending" -> words.size() > 3 ? withoutTimes(reply) : reply;
            case "zscan" -> reprinted(reply, ANY_NUMBER);
            default ->
                    words.getFirst().matches("b?z.*|eval") ? reprinted(reply, ODD_NUMBER) : reply;
        };
    }

    private static Reply reprinted(Reply reply, Pattern numbers) {
        if (reply instanceof Reply.Decimal(double score)) return new Reply.Decimal(score + 0.0);
        if (reply instanceof Reply.Bulk(Bytes text) && numbers.matcher(Texts.of(text)).matches())
            return Reply.of(Numbers.print(Numbers.decimal(text) + 0.0));
        return Replies.with(
                reply,
                Replies.items(reply).stream().map(item -> reprinted(item, numbers)).toList());
    }

    private static Reply withoutVarying(Reply reply) {
        List<Reply> items = new ArrayList<>();
        String name = "";
        for (Reply item : Replies.items(reply)) {
            if (VARYING.contains(name)) items.add(Reply.oneIf(item.equals(Reply.of(-1))));
            else items.add(name.equals("pending") ? withoutTimes(item) : withoutVarying(item));
            name = item instanceof Reply.Bulk ? Replies.text(item) : "";
        }
        return Replies.with(reply, items);
    }

    /// A pending entry has its time before its last item.
    private static Reply withoutTimes(Reply pending) {
        List<Reply> entries = new ArrayList<>();
        for (Reply entry : Replies.items(pending)) {
            List<Reply> items = new ArrayList<>(Replies.items(entry));
            items.set(items.size() - 2, Replies.shape(items.get(items.size() - 2)));
            entries.add(Replies.with(entry, items));
        }
        return Replies.with(pending, entries);
    }
}
