package io.capstan.redis.data.zset;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.data.Counts;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// One union, intersection or difference of sorted sets.
final class Combination {
    /// Pays for a member's place in the result, and for sorting it.
    private static final int MEMBER_UNITS = 8;

    private enum Operation {
        UNION,
        INTER,
        DIFF
    }

    private enum Result {
        MEMBERS,
        STORE,
        CARD
    }

    private final Call call;
    private final Operation operation;
    private final List<Input> inputs = new ArrayList<>();
    private String aggregate = "sum";
    private boolean hasScores;
    private long limit = Long.MAX_VALUE;

    static List<Command> commands() {
        return List.of(
                command("zunion", Operation.UNION, Result.MEMBERS),
                command("zinter", Operation.INTER, Result.MEMBERS),
                command("zdiff", Operation.DIFF, Result.MEMBERS),
                command("zunionstore", Operation.UNION, Result.STORE),
                command("zinterstore", Operation.INTER, Result.STORE),
                command("zdiffstore", Operation.DIFF, Result.STORE),
                command("zintercard", Operation.INTER, Result.CARD));
    }

    private static Command command(String name, Operation operation, Result result) {
        Command.Handler handler =
                call -> {
                    Combination combination = new Combination(call, operation, result);
                    List<Scored> members = combination.members();
                    return switch (result) {
                        case MEMBERS -> Scored.reply(call, members, combination.hasScores);
                        case STORE -> ScoredSet.store(call, members);
                        case CARD -> Reply.of(members.size());
                    };
                };
        return result == Result.STORE
                ? Command.writes(name, -4, Keys.counted(2, true), handler)
                : Command.reads(name, -3, Keys.counted(1, false), handler);
    }

    private Combination(Call call, Operation operation, Result result) {
        this.call = call;
        this.operation = operation;
        int first = result == Result.STORE ? 3 : 2;
        long keys = call.integer(first - 1);
        if (keys < 1)
            throw RedisError.of("at least 1 input key is needed for '" + call.name() + "' command");
        if (keys > call.size() - first) throw RedisError.syntax();
        for (int i = 0; i < keys; i++) inputs.add(Input.open(call.database(), call.get(first + i)));
        boolean adds = operation != Operation.DIFF && result != Result.CARD;
        for (int i = first + inputs.size(); i < call.size(); i++) {
            String option = call.word(i);
            if (adds && option.equals("weights") && i + keys < call.size())
                for (int input = 0; input < keys; input++) weigh(input, call.get(++i));
            else if (adds && option.equals("aggregate")) aggregate = call.word(++i);
            else if (result == Result.MEMBERS && option.equals("withscores")) hasScores = true;
            else if (result == Result.CARD && option.equals("limit"))
                limit = Counts.limit(call, ++i);
            else throw RedisError.syntax();
            if (!List.of("sum", "min", "max").contains(aggregate)) throw RedisError.syntax();
        }
    }

    private void weigh(int input, Bytes word) {
        double weight = Numbers.decimal(word);
        if (Double.isNaN(weight)) throw RedisError.of("weight value is not a float");
        inputs.set(input, new Input(inputs.get(input).value(), weight));
    }

    /// Redis adds the scores of the smaller inputs first, which decides how a sum is rounded.
    private List<Scored> members() {
        if (operation != Operation.DIFF) inputs.sort(Comparator.comparingLong(Input::size));
        List<Scored> members = operation == Operation.UNION ? union() : filter();
        Collections.sort(members);
        return members;
    }

    private List<Scored> union() {
        Map<Bytes, Double> scores = new LinkedHashMap<>();
        for (Input input : inputs)
            input.forEach(each -> {
                pay(each);
                scores.merge(each.member(), each.score(), this::aggregated);
                return true;
            });
        List<Scored> members = new ArrayList<>(scores.size());
        scores.forEach((member, score) -> members.add(new Scored(member, score)));
        return members;
    }

    /// The members of the first input that are in all others, or for a difference in none.
    private List<Scored> filter() {
        List<Scored> members = new ArrayList<>();
        inputs.getFirst()
                .forEach(each -> {
                    double score = each.score();
                    for (Input other : inputs.subList(1, inputs.size())) {
                        Double there = other.score(each.member());
                        if ((there == null) == (operation == Operation.INTER)) return true;
                        if (there != null) score = aggregated(score, there);
                    }
                    pay(each);
                    members.add(new Scored(each.member(), score));
                    return members.size() < limit;
                });
        return members;
    }

    private void pay(Scored each) {
        call.database().spend(MEMBER_UNITS + each.member().length() / 32);
    }

    private double aggregated(double score, double next) {
        return switch (aggregate) {
            case "min" -> next < score ? next : score;
            case "max" -> next > score ? next : score;
            default -> Double.isNaN(score + next) ? 0 : score + next;
        };
    }
}
