package io.capstan.zookeeper.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.zookeeper.compare.Request.Op;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The calls of one round, each with its answer and the events that came before that.
///
/// It hides what is meant to differ from ZooKeeper:
/// 1. Zxids start high, and a failed write takes none. So a zxid is the number of its call here.
/// 2. Children and ephemeral nodes are sorted, and the end of a session deletes in another order.
/// 3. The scheme `auth` adds identities to an ACL in the order of their logins.
/// 4. Times and the ids of sessions.
final class Transcript {
    private record Event(long call, String text) {}

    final List<String> calls = new ArrayList<>();
    final List<String> answers = new ArrayList<>();
    private final Map<Long, Long> zxids = new HashMap<>(Map.of(0L, 0L, -1L, -1L));
    private final Map<Long, Long> sessions = new HashMap<>(Map.of(0L, 0L));
    private final List<Long> closings = new ArrayList<>();

    void noteSession(long id) {
        sessions.putIfAbsent(id, (long) sessions.size());
    }

    void add(String call, String answer) {
        calls.add(call);
        answers.add(answer);
    }

    /// The frames begin after their xids.
    void add(int client, Request request, ByteBuffer answer, List<ByteBuffer> events) {
        long call = calls.size() + 1L;
        zxids.putIfAbsent(answer.getLong(), call);
        if (request.type() == Op.CLOSE_SESSION) closings.add(call);
        int code = answer.getInt();
        add(
                client + " " + request,
                code
                        + (code == 0 ? fields(request.type(), answer) : "")
                        + (answer.hasRemaining() ? " and more" : "")
                        + events(events));
    }

    private String events(List<ByteBuffer> frames) {
        List<Event> events = new ArrayList<>();
        for (ByteBuffer in : frames)
            events.add(
                    new Event(
                            zxid(in),
                            in.getInt() + " " + in.getInt() + " " + in.getInt() + " " + text(in)));
        for (int from = 0, to = 0; from < events.size(); from = to) {
            long call = events.get(from).call;
            while (to < events.size() && events.get(to).call == call) to++;
            if (closings.contains(call))
                events.subList(from, to).sort(Comparator.comparing(Event::text));
        }
        return String.join(
                "", events.stream().map(event -> " ! " + event.call + " " + event.text).toList());
    }

    private String fields(Op type, ByteBuffer in) {
        var out = new StringBuilder();
        for (int i = 0; i < type.answer.length(); i++)
            out.append(' ')
                    .append(
                            switch (type.answer.charAt(i)) {
                                case 'i' -> Integer.toString(in.getInt());
                                case 't' -> text(in);
                                case 's' -> stat(in);
                                case 'l' -> list(in, () -> text(in)).sorted().toList();
                                case 'a' ->
                                        list(
                                                        in,
                                                        () ->
                                                                in.getInt()
                                                                        + ":"
                                                                        + text(in)
                                                                        + ":"
                                                                        + text(in))
                                                .sorted()
                                                .toList();
                                case 'w' ->
                                        list(in, () -> text(in) + ":" + text(in)).sorted().toList();
                                default -> parts(in);
                            });
        return out.toString();
    }

    private List<String> parts(ByteBuffer in) {
        List<String> parts = new ArrayList<>();
        while (true) {
            Op type = Op.of(in.getInt());
            boolean isEnd = in.get() != 0;
            parts.add(type.number + " " + in.getInt() + (isEnd ? "" : fields(type, in)));
            if (isEnd) return parts;
        }
    }

    private String stat(ByteBuffer in) {
        return "(c%d m%d t%d%d v%d,%d,%d owner%d bytes%d children%d p%d)"
                .formatted(
                        zxid(in),
                        zxid(in),
                        Long.signum(in.getLong()),
                        Long.signum(in.getLong()),
                        in.getInt(),
                        in.getInt(),
                        in.getInt(),
                        numbered(sessions, in.getLong()),
                        in.getInt(),
                        in.getInt(),
                        zxid(in));
    }

    private long zxid(ByteBuffer in) {
        return numbered(zxids, in.getLong());
    }

    private static long numbered(Map<Long, Long> numbers, long id) {
        return numbers.getOrDefault(id, id);
    }

    private static Stream<String> list(ByteBuffer in, Supplier<String> item) {
        return Stream.generate(item).limit(in.getInt());
    }

    static String text(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0) return "null";
        byte[] bytes = new byte[length];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }
}
