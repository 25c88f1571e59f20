package io.capstan.cli.txn;

import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.transfer.read.TextLines;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Reads steps, and checks all that can be checked without a cluster. A problem is thrown as a
/// [MalformedRow].
///
/// Invariant: the last step of every transaction is a [Step.End]. The end of the input stands for
/// it only if nothing was written or locked, so input that is cut off commits nothing.
final class StepReader {
    /// Room for the largest value with every byte escaped. A longer line is refused.
    private static final int MAX_LINE_CHARACTERS = 5 * RequestLimits.MAX_VALUE_BYTES;

    /// The steps of a file stay in memory for retries. A transaction with more is refused.
    private static final int MAX_WORDS = 12 * TransactionLimits.MAX_ROWS;

    private static final long MAX_BYTES = 2 * TransactionLimits.MAX_BYTES;

    /// What the steps since the last end amount to.
    private static final class OpenTransaction {
        final LinkedHashSet<Bytes> savepoints = new LinkedHashSet<>();
        boolean writesOrLocks;
        long words;
        long bytes;
    }

    private final TextLines lines;
    private final boolean readOnly;
    private String table;
    private OpenTransaction open = new OpenTransaction();
    private boolean exhausted;

    StepReader(InputStream in, Optional<String> encoding, String table, boolean readOnly)
            throws IOException {
        this.lines = new TextLines(in, encoding, MAX_LINE_CHARACTERS);
        this.table = table;
        this.readOnly = readOnly;
    }

    /// The whole input, which must be exactly one transaction.
    List<Step> readAll() throws IOException {
        List<Step> steps = new ArrayList<>(List.of(first()));
        while (!steps.getLast().isEnd()) steps.add(next().orElseThrow());
        if (next().isPresent())
            throw lines.malformed(
                    "the transaction has ended in line "
                            + steps.getLast().line()
                            + "; use a file for each transaction, or a pipe");
        return steps;
    }

    Step first() throws IOException {
        return next().orElseThrow(() ->
                lines.malformed("there are no steps; write one in each line, such as `get KEY`"));
    }

    Optional<Step> next() throws IOException {
        if (exhausted) return Optional.empty();
        for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
            List<QuotedWords.Word> words = QuotedWords.split(line.get(), lines);
            if (words.isEmpty()) continue;
            StepParser parser = new StepParser(words, lines);
            Optional<String> named = parser.table();
            if (named.isEmpty()) {
                count(words);
                return Optional.of(checked(parser.action()));
            }
            table = named.get();
        }
        exhausted = true;
        if (open.writesOrLocks)
            throw lines.malformed(
                    "the input ends without `commit` or `rollback`; add one if it is complete");
        return open.words == 0 ? Optional.empty() : Optional.of(checked(new Step.End(true)));
    }

    private void count(List<QuotedWords.Word> words) {
        open.words += words.size();
        for (QuotedWords.Word word : words) open.bytes += word.bytes().length();
        if (open.words > MAX_WORDS || open.bytes > MAX_BYTES)
            throw lines.malformed(
                    String.format(
                            Locale.ROOT,
                            "%s: the steps have more than %,d words or %d MiB; split the"
                                    + " transaction, or use `capstan kv import`",
                            ErrorCode.TRANSACTION_TOO_LARGE,
                            MAX_WORDS,
                            MAX_BYTES >> 20));
    }

    private Step checked(Step.Action action) {
        Step step = new Step(lines.number(), table, action);
        if (readOnly && step.writesOrLocks())
            throw lines.malformed(
                    "a read-only transaction cannot write or lock; omit --read-only and"
                            + " --staleness");
        open.writesOrLocks |= step.writesOrLocks();
        if (action instanceof Step.SetSavepoint(Bytes name)) open.savepoints.addLast(name);
        if (action instanceof Step.RollbackTo(Bytes name)) dropSavepointsAfter(name);
        if (step.isEnd()) open = new OpenTransaction();
        return step;
    }

    private void dropSavepointsAfter(Bytes name) {
        if (!open.savepoints.contains(name))
            throw lines.malformed(
                    "there is no savepoint "
                            + QuotedWords.excerpt(name)
                            + " here; set it first with `savepoint NAME`");
        while (!open.savepoints.getLast().equals(name)) open.savepoints.removeLast();
    }
}
