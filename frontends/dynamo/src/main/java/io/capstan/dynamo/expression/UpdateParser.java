package io.capstan.dynamo.expression;

import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import io.capstan.dynamo.value.ValueType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Parses update expressions: the sections `SET`, `REMOVE`, `ADD` and `DELETE`, each at most once
/// and in any order.
public final class UpdateParser extends OperandParser {
    private UpdateParser(Tokens tokens, Placeholders placeholders) {
        super(tokens, placeholders);
    }

    public static Update parse(String text, Placeholders placeholders) {
        return new UpdateParser(new Tokens("UpdateExpression", text), placeholders).update();
    }

    private Update update() {
        List<Update.Action> actions = new ArrayList<>();
        Set<Update.Verb> seen = EnumSet.noneOf(Update.Verb.class);
        do {
            Update.Verb verb = verb();
            if (!seen.add(verb))
                tokens.fault(
                        "The \""
                                + verb
                                + "\" section can only be used once in an update expression;");
            do actions.add(action(verb));
            while (tokens.accept(","));
        } while (!tokens.isAtEnd());
        tokens.finish();
        Update update = new Update(actions);
        PathTree.of(update.paths(), tokens.context());
        return update;
    }

    private Update.Verb verb() {
        for (Update.Verb verb : Update.Verb.values()) if (tokens.accept(verb.name())) return verb;
        throw tokens.syntaxError();
    }

    private Update.Action action(Update.Verb verb) {
        Path path = path();
        return switch (verb) {
            case REMOVE -> Update.Action.remove(path);
            case ADD, DELETE -> new Update.Action(verb, path, addedOrDeleted(verb));
            case SET -> {
                tokens.expect("=");
                yield new Update.Action(verb, path, assigned());
            }
        };
    }

    private Operand addedOrDeleted(Update.Verb verb) {
        Operand operand = value();
        if (operand instanceof Operand.Constant(Value value)
                && !value.type().isSet()
                && !(verb == Update.Verb.ADD && value instanceof Value.Decimal))
            tokens.fault(
                    "Incorrect operand type for operator or function; operator: "
                            + verb
                            + ", operand type: "
                            + longName(value)
                            + ", typeSet: ALLOWED_FOR_"
                            + verb
                            + "_OPERAND");
        return operand;
    }

    private static String longName(Value value) {
        return switch (value) {
            case Value.Text _ -> "STRING";
            case Value.Decimal _ -> "NUMBER";
            case Value.Binary _ -> "BINARY";
            case Value.Bool _ -> "BOOLEAN";
            case Value.ListOf _ -> "LIST";
            case Item _ -> "MAP";
            case Value.Null _, Value.SetOf _ -> value.type().name();
        };
    }

    /// An operand, or the sum or difference of two, perhaps in parentheses.
    private Operand assigned() {
        boolean isEnclosed = tokens.accept("(");
        if (isEnclosed
                && tokens.peek().equals("(")
                && tokens.peek(2).equals(")")
                && tokens.peek(3).equals(")")) redundantParentheses();
        Operand left = operand();
        if (isEnclosed && tokens.accept(")")) isEnclosed = false;
        Operand result =
                tokens.peek().equals("+") || tokens.peek().equals("-") ? arithmetic(left) : left;
        if (isEnclosed) tokens.expect(")");
        return result;
    }

    private Operand arithmetic(Operand left) {
        String sign = tokens.take();
        countOperator();
        Operand right = operand();
        requireType(sign, left, type -> type == ValueType.N);
        requireType(sign, right, type -> type == ValueType.N);
        return new Operand.Arithmetic(left, sign.equals("-"), right);
    }

    @Override
    Operand function(String name, List<Operand> arguments) {
        if (!UPDATE_FUNCTIONS.contains(name))
            return faulty("The function is not allowed in an update expression; function: " + name);
        if (arguments.size() != 2) return wrongCount(name, arguments);
        if (name.equals("if_not_exists"))
            return new Operand.IfNotExists(requirePath(name, arguments.get(0)), arguments.get(1));
        arguments.forEach(each -> requireType(name, each, type -> type == ValueType.L));
        return new Operand.ListAppend(arguments.get(0), arguments.get(1));
    }
}
