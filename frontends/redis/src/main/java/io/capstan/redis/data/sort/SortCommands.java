package io.capstan.redis.data.sort;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.data.NumberedMembers;
import io.capstan.redis.data.Ranks;
import io.capstan.redis.data.zset.Scored;
import io.capstan.redis.data.zset.ScoredSet;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `SORT` and `SORT_RO`. `ALPHA` compares bytes, as Redis does in the locale `C`.
public final class SortCommands {
    /// Pays for sorting an element.
    private static final int ELEMENT_UNITS = 8;

    /// With `ALPHA` the weight is `text`, and otherwise `number`.
    private record Weighted(Bytes element, @Nullable Bytes text, double number) {}

    private SortCommands() {}

    public static List<Command> all() {
        Keys keys = Keys.found(SortOptions::keys);
        return List.of(
                Command.writes("sort", -2, keys, call -> sort(call, true)),
                Command.reads("sort_ro", -2, keys, call -> sort(call, false)));
    }

    private static Reply sort(Call call, boolean mayStore) {
        Database database = call.database();
        SortOptions options = new SortOptions(call, mayStore);
        Value source = database.find(call.get(1));
        List<Bytes> elements = source == null ? List.of() : select(call, source, options);
        List<@Nullable Bytes> results = new ArrayList<>();
        for (Bytes element : elements) {
            if (options.gets.isEmpty()) results.add(element);
            for (KeyPattern get : options.gets) results.add(get.lookUp(database, element));
        }
        if (options.target == null) {
            List<Reply> replies = new ArrayList<>();
            for (Bytes result : results) replies.add(Reply.of(result));
            return new Reply.Array(replies);
        }
        Value list = database.create(options.target, Type.LIST);
        for (Bytes result : results)
            list.tree().insert(list.tree().size(), result == null ? Bytes.EMPTY : result);
        database.save(list, "sortstore");
        return Reply.of(results.size());
    }

    private static List<Bytes> select(Call call, Value source, SortOptions options) {
        boolean isSet = source.type() == Type.SET;
        // Like Redis, it does not let the order of a set reach a list or a script.
        if (isSet
                && !options.sorts
                && (options.target != null || call.origin() == Call.Origin.SCRIPT)) {
            options.sorts = options.isAlpha = true;
            options.by = null;
        }
        long size =
                source.type() == Type.ZSET ? new ScoredSet(source).size() : source.tree().size();
        Ranks all = new Ranks(0, size);
        boolean backward = !options.sorts && !isSet && options.isDescending;
        Ranks wanted = all.limited(options.offset, options.count, backward);
        if (!options.sorts) return elements(source, wanted, backward);
        return slice(sorted(call.database(), elements(source, all, false), options), wanted);
    }

    private static List<Bytes> elements(Value source, Ranks ranks, boolean backward) {
        return switch (source.type()) {
            case LIST -> {
                List<Item> items = source.tree().items(ranks.from(), ranks.until());
                yield (backward ? items.reversed() : items).stream().map(Item::value).toList();
            }
            case SET ->
                    slice(
                            new NumberedMembers(source).all().stream().map(Item::key).toList(),
                            ranks);
            case ZSET ->
                    new ScoredSet(source)
                            .range(ranks, backward).stream().map(Scored::member).toList();
            case NONE, STRING, HASH, STREAM -> throw RedisError.wrongType();
        };
    }

    private static List<Bytes> slice(List<Bytes> elements, Ranks ranks) {
        return elements.subList((int) ranks.from(), (int) ranks.until());
    }

    private static List<Bytes> sorted(
            Database database, List<Bytes> elements, SortOptions options) {
        List<Weighted> weighted = new ArrayList<>();
        for (Bytes element : elements) {
            Bytes text = options.by == null ? element : options.by.lookUp(database, element);
            database.spend(
                    ELEMENT_UNITS + (element.length() + (text == null ? 0 : text.length())) / 32);
            double number = options.isAlpha || text == null ? 0 : Numbers.decimal(text);
            if (Double.isNaN(number))
                throw RedisError.of("One or more scores can't be converted into double");
            weighted.add(new Weighted(element, text, number + 0.0));
        }
        Comparator<Weighted> order =
                options.isAlpha
                        ? Comparator.comparing(
                                Weighted::text, Comparator.nullsFirst(Comparator.naturalOrder()))
                        : Comparator.comparingDouble(Weighted::number)
                                .thenComparing(Weighted::element);
        weighted.sort(options.isDescending ? order.reversed() : order);
        return weighted.stream().map(Weighted::element).toList();
    }
}
