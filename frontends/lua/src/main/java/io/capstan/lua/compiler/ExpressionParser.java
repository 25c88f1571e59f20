package io.capstan.lua.compiler;

import static io.capstan.lua.value.Nil.NIL;

import java.util.ArrayList;
import java.util.List;

/// Compiles expressions by precedence climbing. Lua 5.1 reference manual 2.5.
final class ExpressionParser {
    /// A constructor moves its items into the table in groups, so that it needs few operands.
    private static final int LIST_GROUP = 32;

    private static final Operand COMPUTED = new Operand.Pushed(Origin.UNKNOWN);

    private final Tokens tokens;
    private final FunctionBuilder code;

    ExpressionParser(Tokens tokens, FunctionBuilder code) {
        this.tokens = tokens;
        this.code = code;
    }

    /// Pushes the one value of an expression.
    void value() {
        push(expression(0));
    }

    /// Pushes all values of a list of expressions, and returns the last expression.
    Operand allValues() {
        Operand last = list();
        pushAll(last);
        return last;
    }

    /// Pushes exactly so many values of a list of expressions.
    void values(int count) {
        int goal = code.height() + count;
        Operand last = list();
        if (last instanceof Operand.Multiple(Draft draft) && code.height() < goal) {
            draft.b = goal - draft.a;
            code.setHeight(goal);
        }
        push(last);
        while (code.height() < goal) code.emitWith(Op.CONSTANT, NIL);
        code.dropTo(goal);
    }

    private Operand list() {
        Operand last = expression(0);
        while (tokens.accept(",")) {
            push(last);
            last = expression(0);
        }
        return last;
    }

    Origin push(Operand operand) {
        return switch (operand) {
            case Operand.Pushed(Origin origin) -> origin;
            case Operand.Multiple _ -> Origin.UNKNOWN;
            case Operand.Variable(String name) -> code.read(name);
            case Operand.Field(Origin table, String name) -> {
                code.emitWith(Op.GET_FIELD, name).origins = List.of(table);
                yield new Origin("field", name);
            }
            case Operand.Element element -> {
                code.emit(Op.GET_INDEX).origins = List.of(element.table());
                yield new Origin("field", "?");
            }
        };
    }

    private void pushAll(Operand operand) {
        if (operand instanceof Operand.Multiple(Draft draft)) draft.b = Instruction.ALL;
        else push(operand);
    }

    /// An expression whose operators all have a precedence above the given one.
    private Operand expression(int precedence) {
        tokens.enter();
        Op unary = Operator.unary(tokens.current());
        Operand left = unary == null ? simple() : unary(unary);
        Operator operator = Operator.of(tokens.current());
        while (operator != null && operator.precedence() > precedence) {
            tokens.advance();
            binary(operator, push(left));
            left = COMPUTED;
            operator = Operator.of(tokens.current());
        }
        tokens.leave();
        return left;
    }

    private Operand unary(Op op) {
        tokens.advance();
        Origin origin = push(expression(Operator.UNARY_PRECEDENCE));
        code.emit(op).origins = List.of(origin);
        return COMPUTED;
    }

    private void binary(Operator operator, Origin left) {
        switch (operator.op()) {
            case AND, OR -> {
                Draft shortcut = code.emit(operator.op());
                push(expression(operator.rightPrecedence()));
                code.jumpHere(shortcut);
            }
            case CONCAT -> concatenation(operator, left);
            default -> {
                Origin right = push(expression(operator.rightPrecedence()));
                code.emit(operator.op()).origins = List.of(left, right);
            }
        }
    }

    private void concatenation(Operator operator, Origin first) {
        int slot = code.height() - 1;
        var origins = new ArrayList<>(List.of(first));
        do {
            origins.add(push(expression(operator.rightPrecedence())));
        } while (tokens.accept(".."));
        code.emit(Op.CONCAT, slot).origins = List.copyOf(origins);
        code.setHeight(slot + 1);
    }

    private Operand simple() {
        Token token = tokens.current();
        if (token.kind() == Token.Kind.NUMBER || token.kind() == Token.Kind.STRING) {
            return constant(token.value());
        }
        return switch (token.symbol()) {
            case "nil" -> constant(NIL);
            case "true" -> constant(true);
            case "false" -> constant(false);
            case "..." -> varargs();
            case "{" -> constructor();
            case "function" -> function(false, tokens.advance().line());
            default -> suffixed();
        };
    }

    private Operand constant(Object value) {
        tokens.advance();
        code.emitWith(Op.CONSTANT, value);
        return COMPUTED;
    }

    private Operand varargs() {
        if (!code.hasVarargs())
            throw tokens.unexpected("cannot use '...' outside a vararg function");
        tokens.advance();
        return multiple(code.emit(Op.VARARGS, code.height()));
    }

    private Operand multiple(Draft draft) {
        draft.b = 1;
        code.setHeight(draft.a + 1);
        return new Operand.Multiple(draft);
    }

    /// Parameters and body, after the keyword and the name.
    Operand function(boolean isMethod, int line) {
        FunctionBuilder inner = code.inner();
        if (isMethod) inner.declareParameter("self");
        tokens.expect("(");
        if (!tokens.at(")")) parameters(inner);
        tokens.expect(")");
        new StatementParser(tokens, inner).statements();
        tokens.expectClosing("end", "function", line);
        code.emitWith(Op.CLOSURE, inner.finish());
        return COMPUTED;
    }

    private void parameters(FunctionBuilder inner) {
        do {
            if (tokens.accept("...")) inner.allowVarargs();
            else if (tokens.current().kind() == Token.Kind.NAME)
                inner.declareParameter(tokens.name());
            else throw tokens.unexpected("<name> or '...' expected");
        } while (!inner.hasVarargs() && tokens.accept(","));
    }

    /// A name or a parenthesis, with all the indexes and calls that follow it.
    Operand suffixed() {
        Operand operand = primary();
        while (true) {
            if (tokens.accept(".")) operand = new Operand.Field(push(operand), tokens.name());
            else if (tokens.at("[")) operand = element(push(operand));
            else if (tokens.accept(":")) operand = methodCall(push(operand));
            else if (atArguments()) operand = call(push(operand), code.height() - 1);
            else return operand;
        }
    }

    private Operand primary() {
        if (tokens.current().kind() == Token.Kind.NAME) return new Operand.Variable(tokens.name());
        if (!tokens.at("(")) throw tokens.unexpected("unexpected symbol");
        int line = tokens.advance().line();
        Operand inner = expression(0);
        tokens.expectClosing(")", "(", line);
        return new Operand.Pushed(push(inner));
    }

    private Operand element(Origin table) {
        tokens.advance();
        if (tokens.current().value() instanceof String name && tokens.following().is("]")) {
            tokens.advance();
            tokens.advance();
            return new Operand.Field(table, name);
        }
        value();
        tokens.expect("]");
        return new Operand.Element(table, code.height() - 2);
    }

    private Operand methodCall(Origin object) {
        String name = tokens.name();
        code.emitWith(Op.METHOD, name).origins = List.of(object);
        if (!atArguments()) throw tokens.unexpected("function arguments expected");
        return call(new Origin("method", name), code.height() - 2);
    }

    private boolean atArguments() {
        return tokens.at("(") || tokens.at("{") || tokens.current().kind() == Token.Kind.STRING;
    }

    private Operand call(Origin function, int slot) {
        int line = tokens.current().line();
        if (tokens.at("(")) {
            if (line != tokens.lastLine()) {
                throw tokens.unexpected("ambiguous syntax (function call x new statement)");
            }
            tokens.advance();
            if (!tokens.at(")")) allValues();
            tokens.expectClosing(")", "(", line);
        } else {
            simple();
        }
        Draft call = code.emit(Op.CALL, slot);
        call.line = line;
        call.origins = List.of(function);
        return multiple(call);
    }

    private Operand constructor() {
        int line = tokens.advance().line();
        int table = code.height();
        Draft creation = code.emit(Op.NEW_TABLE);
        int stored = 0;
        boolean more = !tokens.at("}");
        while (more) {
            if (code.height() - table > LIST_GROUP) stored += storeItems(table, stored);
            boolean isEntry = atEntry();
            Operand item = isEntry ? entry(table) : expression(0);
            more = (tokens.accept(",") || tokens.accept(";")) && !tokens.at("}");
            if (isEntry) creation.b++;
            else if (more || !(item instanceof Operand.Multiple)) creation.a++;
            if (more) push(item);
            else pushAll(item);
        }
        tokens.expectClosing("}", "{", line);
        if (code.height() > table + 1) storeItems(table, stored);
        return COMPUTED;
    }

    private boolean atEntry() {
        return tokens.at("[")
                || (tokens.current().kind() == Token.Kind.NAME && tokens.following().is("="));
    }

    /// Leaves the stack as it was, and returns an operand that needs no pushing.
    private Operand entry(int table) {
        if (tokens.accept("[")) {
            value();
            tokens.expect("]");
        } else {
            code.emitWith(Op.CONSTANT, tokens.name());
        }
        tokens.expect("=");
        value();
        code.emit(Op.SET_ENTRY, table);
        return COMPUTED;
    }

    private int storeItems(int table, int stored) {
        int count = code.height() - table - 1;
        code.emit(Op.SET_LIST, table).b = stored + 1;
        code.setHeight(table + 1);
        return count;
    }
}
