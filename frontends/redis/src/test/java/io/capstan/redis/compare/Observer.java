package io.capstan.redis.compare;

import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/// Runs a generated command, and describes its outcome in one line that is equal on both servers:
/// the reply, and the keyspace events.
///
/// A reply that depends on time, chance or the order of hashes is checked against its law, and
/// further commands then bring the server into a state that does not depend on them.
final class Observer {
    /// A longer line is cut, and gets a checksum.
    private static final int MAX_LINE_CHARS = Integer.getInteger("capstan.compare.chars", 160);

    /// Relative times are multiples of this, and all absolute ones are later than the horizon.
    private static final long STEP_MILLIS = 1_000_000;

    private static final long HORIZON_MILLIS = 6_000_000_000_000L;

    private static final Pattern SUM = Pattern.compile("-?\\d+(\\.\\d{0,16}[1-9])?");

    private final Server server;

    Observer(Server server) {
        this.server = server;
    }

    String observe(List<String> words) {
        String reply = Replies.print(reply(words));
        List<String> events = server.events();
        String line = events.isEmpty() ? reply : reply + " " + events;
        if (line.length() <= MAX_LINE_CHARS && line.chars().allMatch(c -> c >= ' ')) return line;
        CRC32 checksum = new CRC32();
        Texts.bytes(line).addTo(checksum);
        return line.substring(0, Math.min(line.length(), MAX_LINE_CHARS))
                        .replaceAll("\\p{Cntrl}", "?")
                + " #"
                + Long.toHexString(checksum.getValue());
    }

    private Reply reply(List<String> words) {
        String name = words.getFirst();
        if (name.equals("inspect")) return inspect(words.get(1));
        if (name.equals("outlive")) return outlive(words.get(1));
        List<Reply> members = name.equals("spop") ? contents(words) : List.of();
        Reply reply = server.call(words);
        if (reply instanceof Reply.Failure) return reply;
        return switch (name) {
            case "hello" -> Reply.OK;
            case "smembers", "sunion", "sinter", "sdiff", "hkeys", "hvals", "keys" ->
                    unordered(words, reply, 1);
            case "hgetall" -> unordered(words, reply, 2);
            case "scan", "sscan", "hscan", "zscan" -> wholeScan(words, reply);
            case "spop" -> putBack(words, reply, members);
            case "srandmember", "hrandfield", "zrandmember" ->
                    picked(words, reply, contents(words));
            case "randomkey" ->
                    reply instanceof Reply.Bulk
                            ? server.call("exists", Replies.text(reply))
                            : reply;
            case "ttl" -> remaining(words.get(1), reply, 1000);
            case "pttl" -> remaining(words.get(1), reply, 1);
            case "expire", "pexpire", "set", "setex", "psetex", "getex" ->
                    pinned(words.get(1), reply);
            case "incrbyfloat", "hincrbyfloat" -> rounded(words, reply);
            default -> Differences.hide(words, reply);
        };
    }

    /// All that a key holds.
    private Reply inspect(String key) {
        Reply type = server.call("type", key);
        List<String> read =
                switch (((Reply.Status) type).text()) {
                    case "list" -> List.of("lrange", key, "0", "-1");
                    case "hash" -> List.of("hgetall", key);
                    case "set" -> List.of("smembers", key);
                    case "zset" -> List.of("zrange", key, "0", "-1", "withscores");
                    case "stream" -> List.of("xinfo", "stream", key, "full", "count", "0");
                    default -> List.of("get", key);
                };
        return Reply.array(type, server.call("pexpiretime", key), reply(read));
    }

    private Reply outlive(String key) {
        Reply reply = server.call("pexpire", key, "20");
        if (reply.equals(Reply.of(1))) server.pass(25);
        return Reply.array(reply, server.call("exists", key));
    }

    private static Reply unordered(List<String> words, Reply reply, int width) {
        return words.get(1).startsWith("ordered:") ? reply : Replies.sorted(reply, width);
    }

    private Reply wholeScan(List<String> words, Reply first) {
        if (words.get(1).startsWith("ordered:")) return first;
        String name = words.getFirst();
        boolean hasValues =
                name.matches("[hz]scan") && !words.getLast().matches("no(values|scores)");
        List<String> next = new ArrayList<>(words);
        Set<List<Reply>> found = new LinkedHashSet<>();
        for (Reply page = first; ; page = server.call(next)) {
            List<Reply> items = Replies.items(Replies.items(page).get(1));
            found.addAll(Replies.groups(items, hasValues ? 2 : 1));
            String cursor = Replies.text(Replies.items(page).getFirst());
            if (cursor.equals("0")) break;
            next.set(name.equals("scan") ? 1 : 2, cursor);
        }
        Reply all = new Reply.Array(found.stream().flatMap(List::stream).toList());
        return Differences.hide(words, Replies.sorted(all, hasValues ? 2 : 1));
    }

    /// What a command picks from: names, and their values if it asks for them.
    private List<Reply> contents(List<String> words) {
        String key = words.size() > 1 ? words.get(1) : "";
        return Replies.leaves(
                switch (words.getFirst()) {
                    case "hrandfield" -> server.call(words.size() > 3 ? "hgetall" : "hkeys", key);
                    case "zrandmember" ->
                            server.call(
                                    List.of("zrange", key, "0", "-1", "withscores")
                                            .subList(0, words.size() > 3 ? 5 : 4));
                    default -> server.call("smembers", key);
                });
    }

    /// Each pick is a member, and only a negative count repeats one.
    private static Reply picked(List<String> words, Reply reply, List<Reply> contents) {
        int width = words.size() > 3 ? 2 : 1;
        List<List<Reply>> picks = Replies.groups(Replies.leaves(reply), width);
        boolean mayRepeat = words.size() > 2 && words.get(2).startsWith("-");
        boolean isLawful =
                new LinkedHashSet<>(Replies.groups(contents, width)).containsAll(picks)
                        && (mayRepeat || new LinkedHashSet<>(picks).size() == picks.size());
        return isLawful ? Replies.shape(reply) : broken(reply);
    }

    /// `SADD` answers how many of the popped members were gone.
    private Reply putBack(List<String> words, Reply reply, List<Reply> members) {
        List<String> add = new ArrayList<>(List.of("sadd", words.get(1)));
        for (Reply member : Replies.leaves(reply)) add.add(Replies.text(member));
        return Reply.array(
                picked(words, reply, members), add.size() > 2 ? server.call(add) : Reply.of(0));
    }

    private long expiresAtMillis(String key) {
        return ((Reply.Int) server.call("pexpiretime", key)).value();
    }

    private Reply remaining(String key, Reply reply, int unitMillis) {
        long remaining = ((Reply.Int) reply).value();
        if (remaining < 0) return reply;
        long expected = (expiresAtMillis(key) - server.nowMillis()) / unitMillis;
        return Math.abs(remaining - expected) < 10_000 / unitMillis ? Reply.OK : broken(reply);
    }

    /// Replaces an expiry that was relative with an absolute one.
    private Reply pinned(String key, Reply reply) {
        long atMillis = expiresAtMillis(key);
        if (atMillis < 0 || atMillis > HORIZON_MILLIS) return reply;
        long steps = (atMillis - server.nowMillis() + STEP_MILLIS / 2) / STEP_MILLIS;
        server.call("pexpireat", key, Long.toString(HORIZON_MILLIS + steps));
        return Reply.array(reply, Reply.of(steps));
    }

    private Reply rounded(List<String> words, Reply reply) {
        if (!SUM.matcher(Replies.text(reply)).matches()) return broken(reply);
        String sum = Differences.roundedSum(Replies.text(reply));
        if (words.size() == 3) server.call("set", words.get(1), sum, "keepttl");
        else server.call("hset", words.get(1), words.get(2), sum);
        return Reply.of(sum);
    }

    private static Reply broken(Reply reply) {
        return Reply.array(new Reply.Failure("breaks its law"), reply);
    }
}
