package io.capstan.redis.data;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.ScanOptions;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Members;
import io.capstan.redis.store.Tree;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One call of `HSCAN`, `SSCAN` or `ZSCAN`. Like Redis, it returns a small collection whole.
public final class MemberScan {
    /// A collection with more bytes is returned in pages, however few members it has.
    private static final int MAX_WHOLE_BYTES = 256 << 10;

    private MemberScan() {}

    /// Answers with the page at the cursor, or with all members.
    ///
    /// @param whole gives the members in their order and with printed values; null if they are many
    /// @param printer prints a stored value; null for a set
    public static Reply run(
            Call call,
            Value value,
            @Nullable Supplier<List<Item>> whole,
            @Nullable UnaryOperator<Bytes> printer) {
        if (value.tree().isEmpty()) return ScanOptions.page(0, List.of());
        ScanOptions options = new ScanOptions(call, 2);
        List<Item> items = new ArrayList<>();
        long next = 0;
        if (whole != null && hasAtMost(value.tree(), MAX_WHOLE_BYTES)) {
            items.addAll(whole.get());
        } else {
            next = new Members(value.tree()).scan(options.cursor(), options.count(), items::add);
            if (printer != null)
                items.replaceAll(item -> new Item(item.key(), printer.apply(item.value())));
        }
        List<Reply> found = new ArrayList<>();
        for (Item item : items) {
            if (!options.matches(item.key())) continue;
            found.add(Reply.of(item.key()));
            if (printer != null && options.hasValues()) found.add(Reply.of(item.value()));
        }
        return ScanOptions.page(next, found);
    }

    /// Redis checks the cursor before the type, and the options only if the key exists.
    public static Value open(Call call, Type type) {
        ScanOptions.cursor(call, 2);
        return call.database().open(call.get(1), type);
    }

    /// Counts two bytes for each item beside its own, and reads no further than the limit.
    static boolean hasAtMost(Tree tree, long bytes) {
        long[] left = {bytes};
        tree.scan(
                0,
                tree.size(),
                false,
                item -> {
                    left[0] -= item.key().length() + item.value().length() + 2;
                    return left[0] >= 0;
                });
        return left[0] >= 0;
    }
}
