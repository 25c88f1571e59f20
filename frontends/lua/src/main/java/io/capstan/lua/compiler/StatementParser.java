package io.capstan.lua.compiler;

import static io.capstan.lua.value.Nil.NIL;

import java.util.ArrayList;
import java.util.List;

/// Compiles the statements of one function. Lua 5.1 reference manual 2.4.
final class StatementParser {
    /// The hidden locals of a `for`; no script can write these names.
    private static final List<String> LOOP_STATE =
            List.of("(for generator)", "(for state)", "(for control)");

    private final Tokens tokens;
    private final FunctionBuilder code;
    private final ExpressionParser expressions;

    /// For each enclosing loop, the jumps to its end.
    private final List<List<Draft>> exits = new ArrayList<>();

    StatementParser(Tokens tokens, FunctionBuilder code) {
        this.tokens = tokens;
        this.code = code;
        this.expressions = new ExpressionParser(tokens, code);
    }

    void statements() {
        tokens.enter();
        boolean last = false;
        while (!last && !atBlockEnd()) {
            last = tokens.at("return") || tokens.at("break");
            statement();
            tokens.accept(";");
        }
        tokens.leave();
    }

    private boolean atBlockEnd() {
        return switch (tokens.current().symbol()) {
            case "else", "elseif", "end", "until", Token.END -> true;
            default -> false;
        };
    }

    private void block() {
        int scope = code.openScope();
        statements();
        code.closeScope(scope);
    }

    private void statement() {
        int line = tokens.current().line();
        if (tokens.current().kind() == Token.Kind.NAME) callOrAssignment();
        else if (tokens.accept("local")) local(line);
        else if (tokens.accept("if")) conditional(line);
        else if (tokens.accept("return")) returnValues();
        else if (tokens.accept("for")) forLoop(line);
        else if (tokens.accept("while")) whileLoop(line);
        else if (tokens.accept("repeat")) repeatLoop(line);
        else if (tokens.accept("function")) function(line);
        else if (tokens.accept("break")) breakLoop();
        else if (tokens.accept("do")) doBlock(line);
        else callOrAssignment();
    }

    private void doBlock(int line) {
        block();
        tokens.expectClosing("end", "do", line);
    }

    private void conditional(int line) {
        var toEnd = new ArrayList<Draft>();
        do {
            Draft skip = condition();
            tokens.expect("then");
            block();
            if (tokens.at("else") || tokens.at("elseif")) toEnd.add(code.emit(Op.JUMP));
            code.jumpHere(skip);
        } while (tokens.accept("elseif"));
        if (tokens.accept("else")) block();
        tokens.expectClosing("end", "if", line);
        toEnd.forEach(code::jumpHere);
    }

    private Draft condition() {
        expressions.value();
        return code.emit(Op.JUMP_UNLESS);
    }

    private void whileLoop(int line) {
        int start = code.here();
        loopBody(start, condition());
        tokens.expectClosing("end", "while", line);
    }

    private void loopBody(int start, Draft exit) {
        exits.add(new ArrayList<>(List.of(exit)));
        tokens.expect("do");
        block();
        code.emit(Op.JUMP).b = start;
        exits.removeLast().forEach(code::jumpHere);
    }

    /// The condition sees the locals of the body.
    private void repeatLoop(int line) {
        int start = code.here();
        int scope = code.openScope();
        exits.add(new ArrayList<>());
        statements();
        tokens.expectClosing("until", "repeat", line);
        condition().b = start;
        code.closeScope(scope);
        exits.removeLast().forEach(code::jumpHere);
    }

    private void breakLoop() {
        if (exits.isEmpty()) throw tokens.unexpected("no loop to break");
        exits.getLast().add(code.emit(Op.JUMP));
    }

    private void forLoop(int line) {
        int scope = code.openScope();
        List<String> names = names();
        if (names.size() == 1 && tokens.accept("=")) numericFor(names, scope);
        else if (names.size() > 1 || tokens.at("in")) genericFor(names, scope, line);
        else throw tokens.unexpected("'=' or 'in' expected");
        tokens.expectClosing("end", "for", line);
        code.closeScope(scope);
    }

    private void numericFor(List<String> names, int state) {
        expressions.value();
        tokens.expect(",");
        expressions.value();
        if (tokens.accept(",")) expressions.value();
        else code.emitWith(Op.CONSTANT, 1.0);
        LOOP_STATE.forEach(code::declare);
        code.emit(Op.FOR_PREPARE, state);
        int start = code.here();
        Draft exit = code.emit(Op.FOR_STEP, state);
        code.initialize(names);
        loopBody(start, exit);
    }

    private void genericFor(List<String> names, int state, int line) {
        tokens.expect("in");
        expressions.values(LOOP_STATE.size());
        code.initialize(LOOP_STATE);
        int start = code.here();
        LOOP_STATE.forEach(code::read);
        Draft call = code.emit(Op.CALL, 0);
        call.b = names.size();
        call.line = line;
        code.setHeight(names.size());
        Draft exit = code.emit(Op.FOR_NEXT, state + 2);
        code.initialize(names);
        loopBody(start, exit);
    }

    private List<String> names() {
        var names = new ArrayList<String>();
        do {
            names.add(tokens.name());
        } while (tokens.accept(","));
        return names;
    }

    private void local(int line) {
        if (tokens.accept("function")) {
            localFunction(tokens.name(), line);
            return;
        }
        List<String> names = names();
        if (tokens.accept("=")) expressions.values(names.size());
        while (code.height() < names.size()) code.emitWith(Op.CONSTANT, NIL);
        code.initialize(names);
    }

    /// The local exists before the function does, so that the function can call itself.
    private void localFunction(String name, int line) {
        code.emitWith(Op.CONSTANT, NIL);
        code.initialize(List.of(name));
        expressions.function(false, line);
        code.write(name);
    }

    private void function(int line) {
        Operand name = new Operand.Variable(tokens.name());
        boolean isMethod = false;
        while (!isMethod && (tokens.at(".") || tokens.at(":"))) {
            isMethod = tokens.advance().is(":");
            name = new Operand.Field(expressions.push(name), tokens.name());
        }
        Operand target = target(name);
        expressions.function(isMethod, line);
        assign(List.of(target));
    }

    private void returnValues() {
        if (!atBlockEnd() && !tokens.at(";")) {
            if (expressions.allValues() instanceof Operand.Multiple(Draft last)
                    && last.op == Op.CALL
                    && last.a == 0) {
                last.op = Op.TAIL_CALL;
            }
        }
        code.emit(Op.RETURN, 0);
        code.setHeight(0);
    }

    private void callOrAssignment() {
        Operand first = expressions.suffixed();
        if (first instanceof Operand.Multiple(Draft call)) {
            call.b = 0;
            code.setHeight(0);
            return;
        }
        var targets = new ArrayList<>(List.of(target(first)));
        while (tokens.accept(",")) targets.add(target(expressions.suffixed()));
        tokens.expect("=");
        expressions.values(targets.size());
        assign(targets);
    }

    /// Returns a variable or an element.
    private Operand target(Operand operand) {
        return switch (operand) {
            case Operand.Variable _, Operand.Element _ -> operand;
            case Operand.Field(Origin table, String name) -> {
                code.emitWith(Op.CONSTANT, name);
                yield new Operand.Element(table, code.height() - 2);
            }
            case Operand.Pushed _, Operand.Multiple _ -> throw tokens.unexpected("syntax error");
        };
    }

    private void assign(List<Operand> targets) {
        for (Operand target : targets.reversed()) {
            if (target instanceof Operand.Variable(String name)) code.write(name);
            if (target instanceof Operand.Element(Origin table, int slot)) {
                code.emit(Op.SET_INDEX, slot).origins = List.of(table);
            }
        }
        code.dropTo(0);
    }
}
