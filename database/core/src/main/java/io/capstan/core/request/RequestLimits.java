package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.gateway.Gateways;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.Staging;
import io.capstan.core.transaction.TransactionLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Checks the size limits of requests. A larger request is refused before it reaches a shard; the
/// message names the limit and what to do.
public final class RequestLimits {
    /// The longest key, in bytes. Longer ones are refused with `CAP-1401`.
    public static final int MAX_KEY_BYTES = 4 << 10;

    /// The longest value, in bytes. Longer ones are refused with `CAP-1402`.
    public static final int MAX_VALUE_BYTES = 1 << 20;

    /// A value and a row of SQL, which stores large ones in chunks.
    public static final int MAX_SQL_VALUE_BYTES = 64 << 20;

    public static final int MAX_SQL_ROW_BYTES = 128 << 20;

    /// The most bytes of keys and values in one request, so that it fits into a frame and an
    /// append. More are refused with `CAP-1402`.
    public static final int MAX_REQUEST_BYTES = 4 << 20;

    /// The longest context that a write may carry, in bytes. Longer ones are refused with
    /// `CAP-1406`.
    public static final int MAX_CONTEXT_BYTES = 16 << 10;

    /// The longest name of a table, in bytes.
    public static final int MAX_NAME_BYTES = 63;

    /// The longest time from a request's arrival to its expiry; its shard remembers it for that
    /// long. More is refused with `CAP-1405`.
    public static final Duration MAX_LIFE = Duration.ofHours(24);

    private RequestLimits() {}

    /// Why the request is refused; empty if it is acceptable.
    public static Optional<Refusal> refusal(NodeOperation operation) {
        return switch (operation) {
            case Command.ConditionalWrite(
                            var unused,
                            List<Condition> conditions,
                            List<Mutation> mutations) ->
                    command(conditions, mutations);
            case Command.EvaluatedWrite(var unused, List<Mutation> mutations) ->
                    command(List.of(), mutations);
            case Command.Merge unused ->
                    refused(
                            ErrorCode.MALFORMED,
                            "only coordinators send merges; send a put instead");
            case Query.Get(List<Bytes> keys) -> get(keys);
            case Query.Scan scan -> scan(scan);
            case Query.Slice slice -> slice(slice);
            case FeedPoll poll -> poll.refusal();
            case Command.Program program -> program.call().refusal(0);
            case Query.Program program -> program.call().refusal(program.waitMillis());
            case Query.Digest digest -> digest(digest);
            case TransactionQuery.Read read -> read(read);
            case CommitRequest commit -> commit(commit);
            case AdminOperation.BoundsStep unused ->
                    refused(ErrorCode.MALFORMED, "only jobs send the steps of a split or merge");
            case AdminOperation unused -> Optional.empty();
            case ServiceCall unused -> Optional.empty();
            case TransactionQuery unused -> Optional.empty();
            case TransactionCommand.Abort unused -> Optional.empty();
            case TransactionCommand unused ->
                    refused(ErrorCode.MALFORMED, "only coordinators send the steps of a commit");
        };
    }

    /// Why the put or delete is refused; empty if it is acceptable.
    public static Optional<Refusal> writeRefusal(Mutation write) {
        return command(List.of(), List.of(write));
    }

    private static Optional<Refusal> read(TransactionQuery.Read read) {
        return switch (read.target()) {
            case RowsToRead.Keys keys -> get(keys.keys());
            case RowsToRead.Page page ->
                    scan(
                            new Query.Scan(
                                    page.keys().from(),
                                    page.keys().until(),
                                    page.limit(),
                                    page.start()));
            case RowsToRead.Part part ->
                    read.lock().isPresent()
                            ? refused(
                                    ErrorCode.MALFORMED, "a part of a scan cannot lock; read pages")
                            : partOfScan(part);
            case RowsToRead.Recheck recheck ->
                    part(List.of(new ReadWriteSet(recheck.keys(), recheck.pages(), List.of())));
        };
    }

    private static Optional<Refusal> partOfScan(RowsToRead.Part part) {
        if (part.ranges().isEmpty() || !KeyRanges.ascend(part.ranges()))
            return refusedAsEmpty(
                    "the ranges of the scan are missing or overlap; send them in order");
        if (part.ranges().size() > RowsToRead.Part.MAX_RANGES
                || part.program().length() > RowsToRead.Part.MAX_PROGRAM_BYTES)
            return refused(
                    ErrorCode.TOO_MANY_PARTS,
                    "the scan has %d ranges and a program of %d bytes, the limits are %d and %d; split it",
                    part.ranges().size(),
                    part.program().length(),
                    RowsToRead.Part.MAX_RANGES,
                    RowsToRead.Part.MAX_PROGRAM_BYTES);
        if (part.partners().size() > (part.isChecked() ? 0 : RowsToRead.Part.MAX_PARTNERS))
            return refused(
                    ErrorCode.TOO_MANY_PARTS,
                    "the scan has %d partners, the limit is %d, and 0 if it is checked; join in the client",
                    part.partners().size(),
                    RowsToRead.Part.MAX_PARTNERS);
        int limit = Math.min(part.limit(), part.maxExamined());
        return scan(new Query.Scan(part.keys().from(), part.keys().until(), limit, Bytes.EMPTY));
    }

    private static Optional<Refusal> commit(CommitRequest commit) {
        List<ReadWriteSet> sets = new ArrayList<>();
        if (commit.clearsUntil().filter(end -> end.length() > MAX_KEY_BYTES).isPresent())
            return refused(ErrorCode.MALFORMED, "the end of the range is longer than a key");
        for (CommitRequest.TablePart each : commit.tables()) sets.add(each.rows());
        return commit.staging().filter(staging -> !isWellFormed(staging, commit)).isPresent()
                ? refused(ErrorCode.MALFORMED, "the step of staging does not fit its rows")
                : part(sets);
    }

    private static boolean isWellFormed(Staging staging, CommitRequest commit) {
        return switch (staging) {
            case Staging.Add add ->
                    commit.tables().size() == 1
                            && commit.tables().getFirst().rows().writes().size()
                                    == add.numbers().size();
            case Staging.Seal seal ->
                    commit.tables().isEmpty()
                            && seal.rowsPerStep() > 0
                            && seal.undone().size() <= Staging.MAX_UNDONE_RANGES;
        };
    }

    private static Optional<Refusal> part(List<ReadWriteSet> sets) {
        SizeCheck counts = new SizeCheck();
        long rows = 0;
        for (ReadWriteSet set : sets) {
            rows += set.rows();
            for (KeyRead read : set.keyReads()) counts.checkKey(read.key());
            for (PageRead page : set.pageReads()) counts.bytes += ReadWriteSet.bytes(page);
            set.writes().forEach(counts::checkWrite);
        }
        if (rows <= TransactionLimits.MAX_PART_ROWS) return counts.refusal();
        return refused(
                ErrorCode.TOO_MANY_PARTS,
                "one part of a transaction has %d rows, the limit is %d; send more parts",
                rows,
                TransactionLimits.MAX_PART_ROWS);
    }

    private static Optional<Refusal> command(List<Condition> conditions, List<Mutation> mutations) {
        int parts = conditions.size() + mutations.size();
        if (parts == 0) return refusedAsEmpty("the command names no key; name at least one");
        if (mutations instanceof PackedPuts packed && parts <= PackedPuts.MAX_PUTS) {
            if (packed.isWithin(MAX_KEY_BYTES, MAX_VALUE_BYTES)) return Optional.empty();
        } else if (parts > Command.MAX_PARTS) return tooManyParts(parts);
        SizeCheck counts = new SizeCheck();
        for (Condition condition : conditions) {
            counts.checkKey(condition.key());
            if (condition instanceof Condition.ValueIs is) counts.checkValue(is.key(), is.value());
        }
        mutations.forEach(counts::checkWrite);
        return counts.refusal();
    }

    private static Optional<Refusal> get(List<Bytes> keys) {
        if (keys.isEmpty()) return refusedAsEmpty("the get names no key; name at least one");
        if (keys.size() > Command.MAX_PARTS) return tooManyParts(keys.size());
        SizeCheck counts = new SizeCheck();
        keys.forEach(counts::checkKey);
        return counts.refusal();
    }

    private static Optional<Refusal> scan(Query.Scan scan) {
        if (scan.limit() < 1)
            return refusedAsEmpty("the limit of a scan must be at least 1, not " + scan.limit());
        SizeCheck counts = new SizeCheck();
        counts.checkKeyLength(scan.from());
        counts.checkKeyLength(scan.until());
        return counts.refusal();
    }

    private static Optional<Refusal> slice(Query.Slice slice) {
        if (slice.isEmpty()) return refusedAsEmpty("the slice has no room for a row; widen it");
        SizeCheck counts = new SizeCheck();
        counts.checkKey(slice.head());
        counts.checkKeyLength(slice.from());
        counts.checkKeyLength(slice.until());
        return counts.refusal();
    }

    private static Optional<Refusal> digest(Query.Digest digest) {
        if (digest.limit() < 1)
            return refusedAsEmpty(
                    "the limit of a digest must be at least 1, not " + digest.limit());
        return Optional.empty();
    }

    /// Why the name is not valid for a table; empty if it is valid. Names consist of letters,
    /// digits, `_`, `-` and `.`, and start with a letter or `_`.
    public static Optional<Refusal> nameRefusal(String name) {
        if (name.length() <= MAX_NAME_BYTES
                && Gateways.withoutReservedColon(name).matches("[A-Za-z_][A-Za-z0-9_.-]*"))
            return Optional.empty();
        String shown = name.length() > MAX_NAME_BYTES ? name.substring(0, MAX_NAME_BYTES) : name;
        return refused(
                ErrorCode.MALFORMED,
                "'%s' is not a valid table name; start with a letter, continue with letters,"
                        + " digits,"
                        + " '_', '-' or '.', at most %d characters",
                shown,
                MAX_NAME_BYTES);
    }

    private static Optional<Refusal> refusedAsEmpty(String what) {
        return refused(ErrorCode.MALFORMED, "%s", what);
    }

    private static Optional<Refusal> tooManyParts(int parts) {
        return refused(
                ErrorCode.TOO_MANY_PARTS,
                "the request has %d keys, the limit is %d; split it",
                parts,
                Command.MAX_PARTS);
    }

    private static Optional<Refusal> refused(ErrorCode code, String message, Object... values) {
        return Optional.of(new Refusal(code, String.format(Locale.ROOT, message, values)));
    }

    /// Adds up the sizes in one request and keeps the first refusal.
    private static final class SizeCheck {
        private long bytes;
        private Optional<Refusal> refusal = Optional.empty();

        void checkWrite(Mutation write) {
            checkKey(write.key());
            checkContext(write.key(), write.context());
            if (write instanceof Mutation.Put put) checkValue(put.key(), put.value());
        }

        void checkKey(Bytes key) {
            if (key.isEmpty()) {
                keepFirst(
                        refused(ErrorCode.MALFORMED, "a key is empty; it needs at least one byte"));
            } else {
                checkKeyLength(key);
            }
        }

        void checkKeyLength(Bytes key) {
            bytes += key.length();
            if (key.length() > MAX_KEY_BYTES)
                keepFirst(
                        refused(
                                ErrorCode.KEY_TOO_LARGE,
                                "key %s has %d bytes, the limit is %d; shorten it",
                                key.slice(0, 16),
                                key.length(),
                                MAX_KEY_BYTES));
        }

        void checkValue(Bytes key, Bytes value) {
            bytes += value.length();
            if (value.length() > MAX_VALUE_BYTES)
                keepFirst(
                        refused(
                                ErrorCode.VALUE_TOO_LARGE,
                                "the value of key %s has %d bytes, the limit is %d; store it in"
                                        + " parts",
                                key.slice(0, Math.min(16, key.length())),
                                value.length(),
                                MAX_VALUE_BYTES));
        }

        void checkContext(Bytes key, Bytes context) {
            bytes += context.length();
            if (context.length() > MAX_CONTEXT_BYTES)
                keepFirst(
                        refused(
                                ErrorCode.CONTEXT_REFUSED,
                                "the context for key %s has %d bytes, the limit is %d; pass it on"
                                        + " exactly as the read returned it",
                                key.slice(0, Math.min(16, key.length())),
                                context.length(),
                                MAX_CONTEXT_BYTES));
        }

        private void keepFirst(Optional<Refusal> found) {
            if (refusal.isEmpty()) refusal = found;
        }

        Optional<Refusal> refusal() {
            if (refusal.isPresent() || bytes <= MAX_REQUEST_BYTES) return refusal;
            return refused(
                    ErrorCode.VALUE_TOO_LARGE,
                    "the request has %d bytes of keys and values, the limit is %d; split it",
                    bytes,
                    MAX_REQUEST_BYTES);
        }
    }
}
