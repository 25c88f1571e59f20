package io.capstan.redis.resp;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Cuts a connection's input into requests: arrays of bulk strings, or lines of words. A request
/// that came in one piece is not copied.
public final class RequestReader {
    /// The most memory for a command or a transaction.
    public static final int MAX_REQUEST_BYTES = 64 << 20;

    /// A longer request needs credit from the memory that all connections share.
    private static final int FREE_BYTES = 16 << 10;

    /// What a word takes in memory beside its bytes.
    private static final int WORD_OVERHEAD = 48;

    private static final int MAX_LINE_BYTES = 64 << 10;

    /// A request above [#MAX_REQUEST_BYTES] is skipped and refused. Beyond these limits of Redis,
    /// the input is not RESP.
    public static final int MAX_BULK_BYTES = 512 << 20;

    private static final int MAX_WORDS_BEFORE_LOGIN = 10;

    /// [#readAhead] ends once it holds so many bytes.
    private static final int MAX_AHEAD_BYTES = 64 << 20;

    /// Input that was read ahead. Its credit is 0 if none was left.
    private record Piece(Bytes bytes, int credit) {}

    /// What the input holds next.
    public sealed interface Next {}

    /// `credit` must be released when the request has ended.
    public record Request(List<Bytes> words, int credit) implements Next {}

    /// If `isFatal`, the following bytes cannot be understood.
    public record Refused(RedisError error, boolean isFatal) implements Next {}

    private final ClientConnection connection;
    private final ArrayDeque<Piece> ahead = new ArrayDeque<>(0);
    private int aheadBytes;
    private Bytes input = Bytes.EMPTY;
    private int at;

    /// So many bytes after `at` have no end of a line.
    private int searched;

    private List<Bytes> words = List.of();
    private long wordsLeft;
    private long bytes;
    private int credit;
    private @Nullable RedisError refusal;

    /// Of the present word, with the two bytes after it; 0 before its length is read.
    private int bulkLeft;

    private @Nullable WireWriter bulk;

    public RequestReader(ClientConnection connection) {
        this.connection = connection;
    }

    public boolean holdsCredit() {
        return credit > 0;
    }

    /// Null until more input arrives. Throws [ConnectionEnded].
    public @Nullable Next next(boolean isLoggedIn) {
        try {
            while (true) {
                while (at < input.length() && step(isLoggedIn))
                    if (wordsLeft == 0 && (refusal != null || !words.isEmpty())) return finish();
                input = input.slice(at, input.length());
                at = 0;
                Bytes more = ahead.isEmpty() ? connection.read() : takeAhead();
                if (more.isEmpty()) return null;
                input = input.isEmpty() ? more : input.concat(more);
            }
        } catch (RedisError malformed) {
            return new Refused(malformed, true);
        }
    }

    /// Keeps the input that has arrived for later calls of [#next]. Many clients send a whole
    /// pipeline before they read a reply, and would otherwise wait for a session that waits for
    /// them.
    public void readAhead() {
        try {
            while (aheadBytes < MAX_AHEAD_BYTES
                    && (ahead.isEmpty() || ahead.getLast().credit > 0)) {
                Bytes more = connection.read();
                if (more.isEmpty()) return;
                int needed = more.length() + 2 * WORD_OVERHEAD;
                ahead.add(new Piece(more.compact(), connection.reserve(needed) ? needed : 0));
                aheadBytes += ahead.getLast().credit;
            }
        } catch (ConnectionEnded _) {
            // The read after the last piece fails again.
        }
    }

    public boolean hasReadAhead() {
        return !ahead.isEmpty();
    }

    private Bytes takeAhead() {
        Piece piece = ahead.remove();
        aheadBytes -= piece.credit;
        connection.release(piece.credit);
        return piece.bytes;
    }

    private Next finish() {
        Next next = refusal == null ? new Request(words, credit) : new Refused(refusal, false);
        words = List.of();
        bytes = credit = 0;
        refusal = null;
        return next;
    }

    /// False if it needs more input.
    private boolean step(boolean isLoggedIn) {
        if (bulkLeft > 0) {
            readBulk();
            return true;
        }
        Bytes line = line();
        if (line == null) return false;
        if (wordsLeft > 0) beginBulk(line, isLoggedIn);
        else if (!line.isEmpty() && line.at(0) == '*') beginArray(line, isLoggedIn);
        else words = InlineWords.split(line);
        return true;
    }

    private @Nullable Bytes line() {
        int end = at + searched;
        while (end < input.length() && input.at(end) != '\n') end++;
        if (end - at > MAX_LINE_BYTES) throw malformed("too big inline request");
        searched = end == input.length() ? end - at : 0;
        if (end == input.length()) return null;
        Bytes line = input.slice(at, end > at && input.at(end - 1) == '\r' ? end - 1 : end);
        at = end + 1;
        return line;
    }

    private void beginArray(Bytes line, boolean isLoggedIn) {
        long count = lengthIn(line).orElse(Long.MAX_VALUE);
        if (count > Integer.MAX_VALUE) throw malformed("invalid multibulk length");
        if (!isLoggedIn && count > MAX_WORDS_BEFORE_LOGIN)
            throw malformed("unauthenticated multibulk length");
        wordsLeft = Math.max(0, count);
        words = new ArrayList<>((int) Math.min(wordsLeft, 16));
    }

    private void beginBulk(Bytes line, boolean isLoggedIn) {
        if (line.isEmpty() || line.at(0) != '$')
            throw malformed(
                    "expected '$', got '"
                            + Texts.of(line.slice(0, Math.min(1, line.length())))
                            + "'");
        long length = lengthIn(line).orElse(-1);
        if (length < 0 || length > MAX_BULK_BYTES) throw malformed("invalid bulk length");
        if (!isLoggedIn && bytes + length > FREE_BYTES)
            throw malformed("unauthenticated bulk length");
        bulkLeft = (int) length + 2;
        bytes += length + 4;
        if (refusal == null) reserve();
    }

    private void reserve() {
        long needed = bytes + (long) WORD_OVERHEAD * words.size() - FREE_BYTES - credit;
        int more = (int) Math.max(needed, FREE_BYTES);
        if (bytes + (long) WORD_OVERHEAD * words.size() > MAX_REQUEST_BYTES)
            skip(RedisError.of("a command has at most " + MAX_REQUEST_BYTES + " bytes"));
        else if (needed > 0 && !connection.reserve(more)) skip(RedisError.noMemory());
        else if (needed > 0) credit += more;
    }

    private void skip(RedisError why) {
        refusal = why;
        words = List.of();
        connection.release(credit);
        credit = 0;
    }

    private void readBulk() {
        Bytes part = input.slice(at, (int) Math.min(input.length(), (long) at + bulkLeft));
        if (refusal == null && bulk == null && part.length() < bulkLeft)
            bulk = new WireWriter(bulkLeft);
        if (bulk != null) bulk.raw(part);
        at += part.length();
        bulkLeft -= part.length();
        if (bulkLeft > 0) return;
        wordsLeft--;
        if (refusal != null) return;
        Bytes whole = bulk == null ? part : bulk.take();
        bulk = null;
        int length = whole.length() - 2;
        if (whole.at(length) != '\r' || whole.at(length + 1) != '\n')
            throw malformed("invalid CRLF in request");
        words.add(whole.slice(0, length));
    }

    private static OptionalLong lengthIn(Bytes line) {
        return Numbers.integer(line.slice(1, line.length()));
    }

    static RedisError malformed(String why) {
        return RedisError.of("Protocol error: " + why);
    }
}
