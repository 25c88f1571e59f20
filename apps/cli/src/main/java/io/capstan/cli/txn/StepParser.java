package io.capstan.cli.txn;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.transfer.read.TextLines;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Turns the words of one line into an action, and checks their number and sizes.
record StepParser(List<QuotedWords.Word> words, TextLines source) {
    /// The name in a line `table NAME`; empty for any other line.
    Optional<String> table() {
        if (!keyword(0).equals("table")) return Optional.empty();
        requireArguments(1, 1, "table NAME");
        String name = bytes(1).utf8();
        refuse(RequestLimits.nameRefusal(name));
        return Optional.of(name);
    }

    Step.Action action() {
        return switch (keyword(0)) {
            case "get" -> {
                requireArguments(1, Integer.MAX_VALUE, "get KEY...");
                yield new Step.Get(keysBefore(words.size()));
            }
            case "scan" -> {
                requireArguments(0, 2, "scan [FROM [UNTIL]]");
                yield new Step.Scan(bound(1), bound(2));
            }
            case "prefix" -> {
                requireArguments(1, 1, "prefix TEXT");
                yield new Step.Scan(bound(1), bound(1).prefixEnd());
            }
            case "put" -> {
                requireArguments(2, 2, "put KEY VALUE");
                refuse(RequestLimits.writeRefusal(new Mutation.Put(bytes(1), bytes(2))));
                yield new Step.Put(bytes(1), bytes(2));
            }
            case "delete" -> {
                requireArguments(1, 1, "delete KEY");
                yield new Step.Delete(key(1));
            }
            case "add" -> {
                requireArguments(2, 2, "add KEY NUMBER");
                yield new Step.Add(key(1), new BigDecimal(number(2).utf8()));
            }
            case "savepoint" -> {
                requireArguments(1, 1, "savepoint NAME");
                yield new Step.SetSavepoint(bytes(1));
            }
            case "commit" -> {
                requireArguments(0, 0, "commit");
                yield new Step.End(true);
            }
            case "require", "expect" -> condition();
            case "lock" -> lock();
            case "rollback" -> rollback();
            case "begin" ->
                    throw source.malformed("the first step begins the transaction; remove `begin`");
            default ->
                    throw source.malformed(
                            "there is no step `"
                                    + QuotedWords.excerpt(bytes(0))
                                    + "`; use table, get, scan, prefix, put, delete, add, require,"
                                    + " lock, savepoint, rollback or commit");
        };
    }

    private Step.Action condition() {
        String form =
                keyword(0) + " KEY exists|absent` or `" + keyword(0) + " KEY =|!=|<|<=|>|>= VALUE";
        Comparison comparison =
                Comparison.of(keyword(2))
                        .orElseThrow(() ->
                                source.malformed(
                                        "the condition has no known comparison; write `"
                                                + form
                                                + "`"));
        int arguments = comparison.hasOperand() ? 3 : 2;
        requireArguments(arguments, arguments, form);
        return new Step.Require(key(1), comparison, comparison.isNumeric() ? number(3) : bytes(3));
    }

    private Step.Action lock() {
        String form = "lock KEY... [shared] [nowait|skip locked]";
        requireArguments(1, Integer.MAX_VALUE, form);
        int end = 1;
        while (end < words.size()
                && !List.of("shared", "nowait", "skip", "skip-locked").contains(keyword(end)))
            end++;
        if (end == 1) throw source.malformed("the keys come first; write `" + form + "`");
        List<String> options =
                new ArrayList<>(words.stream().skip(end).map(QuotedWords.Word::keyword).toList());
        LockMode mode = options.remove("shared") ? LockMode.SHARED : LockMode.EXCLUSIVE;
        WaitPolicy policy =
                options.isEmpty()
                        ? WaitPolicy.WAIT
                        : switch (String.join("-", options)) {
                            case "nowait" -> WaitPolicy.NOWAIT;
                            case "skip-locked" -> WaitPolicy.SKIP_LOCKED;
                            default ->
                                    throw source.malformed(
                                            "invalid options of a lock; write `" + form + "`");
                        };
        return new Step.Lock(keysBefore(end), mode, policy);
    }

    private Step.Action rollback() {
        boolean toSavepoint = keyword(1).equals("to");
        int arguments = toSavepoint ? 2 : 0;
        requireArguments(arguments, arguments, "rollback [to NAME]");
        return toSavepoint ? new Step.RollbackTo(bytes(2)) : new Step.End(false);
    }

    private void requireArguments(int least, int most, String form) {
        if (words.size() - 1 < least)
            throw source.malformed("a word is missing; write `" + form + "`");
        if (words.size() - 1 > most)
            throw source.malformed(
                    "too many words; write `"
                            + form
                            + (most == 0 ? "`" : "`, with quotes around text that has blanks"));
    }

    private List<Bytes> keysBefore(int end) {
        return IntStream.range(1, end).mapToObj(this::key).toList();
    }

    private Bytes key(int index) {
        refuse(RequestLimits.writeRefusal(new Mutation.Delete(bytes(index))));
        return bytes(index);
    }

    private Bytes bound(int index) {
        return bytes(index).isEmpty() ? Bytes.EMPTY : key(index);
    }

    private Bytes number(int index) {
        if (DecimalText.isNumber(bytes(index))) return bytes(index);
        throw source.malformed(
                QuotedWords.excerpt(bytes(index)) + " is not a number; write it like 12 or -0.50");
    }

    private Bytes bytes(int index) {
        return index < words.size() ? words.get(index).bytes() : Bytes.EMPTY;
    }

    private String keyword(int index) {
        return index < words.size() ? words.get(index).keyword() : "";
    }

    private void refuse(Optional<Refusal> refusal) {
        if (refusal.isPresent())
            throw source.malformed(refusal.get().code() + ": " + refusal.get().message());
    }
}
