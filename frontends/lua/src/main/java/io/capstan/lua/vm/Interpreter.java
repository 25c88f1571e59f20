package io.capstan.lua.vm;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.compiler.Instruction;
import io.capstan.lua.compiler.Op;
import io.capstan.lua.compiler.Prototype;
import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.Values;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Executes instructions; [Op] says what each does. Each costs a step.
final class Interpreter {
    private final Machine machine;
    private final Budget budget;
    private final CallStack calls;
    private final Operations operations;
    private final Table globals;

    Interpreter(
            Machine machine, Budget budget, CallStack calls, Operations operations, Table globals) {
        this.machine = machine;
        this.budget = budget;
        this.calls = calls;
        this.operations = operations;
        this.globals = globals;
    }

    /// Runs a call, and all the Lua calls that it makes, to its end.
    Object[] execute(Frame entry) {
        int depth = calls.depth();
        calls.push(entry);
        while (true) {
            Object[] results = run(calls.top());
            if (results == null) continue;
            calls.pop();
            if (calls.depth() == depth) return results;
            calls.top().receive(results, budget);
        }
    }

    /// Runs a frame until it returns its results, or until it has made a call: then null.
    private Object @Nullable [] run(Frame frame) {
        Prototype code = frame.closure.prototype;
        Object[] slots = frame.slots;
        int top = frame.top;
        while (true) {
            Instruction in = code.instruction(frame.next++);
            budget.step();
            switch (in.op()) {
                case CONSTANT -> slots[top++] = in.constant();
                case GET_LOCAL -> slots[top++] = slots[in.a()];
                case SET_LOCAL -> slots[in.a()] = slots[--top];
                case NEW_CELL -> slots[in.a()] = new Cell(slots[--top], budget);
                case GET_CELL -> slots[top++] = ((Cell) slots[in.a()]).value;
                case SET_CELL -> ((Cell) slots[in.a()]).value = slots[--top];
                case GET_UPVALUE -> slots[top++] = frame.closure.upvalues[in.a()].value;
                case SET_UPVALUE -> frame.closure.upvalues[in.a()].value = slots[--top];
                case GET_GLOBAL -> slots[top++] = operations.index(globals, in.constant(), in);
                case SET_GLOBAL -> operations.assign(globals, in.constant(), slots[--top], in);
                case GET_FIELD ->
                        slots[top - 1] = operations.index(slots[top - 1], in.constant(), in);
                case GET_INDEX -> {
                    top--;
                    slots[top - 1] = operations.index(slots[top - 1], slots[top], in);
                }
                case SET_INDEX ->
                        operations.assign(slots[in.a()], slots[in.a() + 1], slots[--top], in);
                case METHOD -> {
                    slots[top] = slots[top - 1];
                    slots[top - 1] = operations.index(slots[top], in.constant(), in);
                    top++;
                }
                case NEW_TABLE -> {
                    var table = new Table(budget);
                    table.expect(in.a(), in.b());
                    slots[top++] = table;
                }
                case SET_ENTRY -> {
                    top -= 2;
                    ((Table) slots[in.a()]).set(slots[top], slots[top + 1], budget);
                }
                case SET_LIST -> {
                    setList(slots, top, in);
                    top = in.a() + 1;
                }
                case ADD, SUBTRACT, MULTIPLY, DIVIDE, MODULO, POWER -> {
                    top--;
                    slots[top - 1] = operations.arithmetic(slots[top - 1], slots[top], in);
                }
                case NEGATE ->
                        slots[top - 1] = operations.arithmetic(slots[top - 1], slots[top - 1], in);
                case NOT -> slots[top - 1] = !Values.isTrue(slots[top - 1]);
                case LENGTH -> slots[top - 1] = Operations.length(slots[top - 1], in);
                case CONCAT -> {
                    operations.concatenate(slots, top, in);
                    top = in.a() + 1;
                }
                case EQUAL, NOT_EQUAL, LESS, LESS_EQUAL, GREATER, GREATER_EQUAL -> {
                    top--;
                    slots[top - 1] = compare(in.op(), slots[top - 1], slots[top]);
                }
                case JUMP -> frame.next = in.b();
                case JUMP_UNLESS -> {
                    if (!Values.isTrue(slots[--top])) frame.next = in.b();
                }
                case AND, OR -> {
                    if (Values.isTrue(slots[top - 1]) == (in.op() == Op.OR)) frame.next = in.b();
                    else top--;
                }
                case CALL, TAIL_CALL -> {
                    call(frame, top, in);
                    return null;
                }
                case RETURN -> {
                    budget.steps((top - in.a()) / 8);
                    return Arrays.copyOfRange(slots, in.a(), top);
                }
                case VARARGS -> {
                    frame.receive(frame.varargs, budget);
                    slots = frame.slots;
                    top = frame.top;
                }
                case CLOSURE -> slots[top++] = frame.newClosure((Prototype) in.constant(), budget);
                case FOR_PREPARE -> {
                    top -= 3;
                    prepareLoop(slots, top, in.a());
                }
                case FOR_STEP -> {
                    if (stepLoop(slots, in.a())) slots[top++] = slots[in.a()];
                    else frame.next = in.b();
                }
                case FOR_NEXT -> {
                    int first = code.layout().locals();
                    slots[in.a()] = slots[first];
                    if (slots[first] == NIL) {
                        top = first;
                        frame.next = in.b();
                    }
                }
                case DROP -> top = in.a();
            }
        }
    }

    private void call(Frame frame, int top, Instruction in) {
        Object callee = frame.slots[in.a()];
        LuaFunction function = operations.callable(callee, in.origin(0));
        // A table with `__call` is its own first argument.
        int from = callee instanceof LuaFunction ? in.a() + 1 : in.a();
        if (function instanceof Closure closure) {
            var called = new Frame(closure, frame.slots, from, top, budget);
            if (in.op() == Op.TAIL_CALL) calls.replaceTop(called);
            else calls.push(called);
        } else {
            Object[] arguments = Arrays.copyOfRange(frame.slots, from, top);
            frame.receive(machine.callBuiltin((Builtin) function, arguments), budget);
        }
    }

    private boolean compare(Op op, Object first, Object second) {
        return switch (op) {
            case EQUAL -> operations.equal(first, second);
            case NOT_EQUAL -> !operations.equal(first, second);
            case LESS -> operations.less(first, second);
            case GREATER -> operations.less(second, first);
            case LESS_EQUAL -> operations.lessOrEqual(first, second);
            default -> operations.lessOrEqual(second, first);
        };
    }

    private void setList(Object[] slots, int top, Instruction in) {
        var table = (Table) slots[in.a()];
        int first = in.a() + 1;
        budget.steps(top - first);
        table.expectItems(in.b() + top - first - 1);
        for (int i = first; i < top; i++) table.setListItem(in.b() + i - first, slots[i], budget);
    }

    private void prepareLoop(Object[] slots, int operands, int state) {
        double start = loopNumber(slots[operands], "initial value");
        slots[state + 1] = loopNumber(slots[operands + 1], "limit");
        double step = loopNumber(slots[operands + 2], "step");
        slots[state] = start - step;
        slots[state + 2] = step;
    }

    private double loopNumber(Object value, String role) {
        Double number = Values.toNumber(value, budget);
        if (number == null) throw LuaError.runtime("'for' " + role + " must be a number");
        return number;
    }

    private static boolean stepLoop(Object[] slots, int state) {
        double step = (Double) slots[state + 2];
        double limit = (Double) slots[state + 1];
        double value = (Double) slots[state] + step;
        slots[state] = value;
        return step > 0 ? value <= limit : value >= limit;
    }
}
