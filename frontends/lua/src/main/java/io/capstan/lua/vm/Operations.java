package io.capstan.lua.vm;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.compiler.Instruction;
import io.capstan.lua.compiler.Op;
import io.capstan.lua.compiler.Origin;
import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.Values;
import org.jspecify.annotations.Nullable;

/// The operators of the language, with their metamethods. Lua 5.1 reference manual 2.8.
public final class Operations {
    /// The tables that one access follows through `__index` or `__newindex`. More is a Lua error.
    private static final int MAX_METATABLE_CHAIN = 100;

    private static final int POWER_STEPS = 20;

    private final Machine machine;
    private final Budget budget;
    private final Table stringMetatable;

    Operations(Machine machine, Budget budget, Table stringMetatable) {
        this.machine = machine;
        this.budget = budget;
        this.stringMetatable = stringMetatable;
    }

    public @Nullable Table metatable(Object value) {
        if (value instanceof Table table) return table.metatable();
        return value instanceof String ? stringMetatable : null;
    }

    /// Nil if the value has none for this event.
    public Object metamethod(Object value, String event) {
        Table metatable = metatable(value);
        return metatable == null ? NIL : metatable.get(event, budget);
    }

    public Object index(Table table, Object key) {
        return index(table, key, null);
    }

    Object index(Object object, Object key, @Nullable Instruction in) {
        Object current = object;
        for (int i = 0; i < MAX_METATABLE_CHAIN; i++) {
            if (current instanceof Table table) {
                Object value = table.get(key, budget);
                if (value != NIL) return value;
            }
            Object handler = metamethod(current, "__index");
            if (handler instanceof LuaFunction) return machine.callForValue(handler, current, key);
            if (handler == NIL) {
                if (current instanceof Table) return NIL;
                throw typeError(
                        "index", current, i == 0 && in != null ? in.origin(0) : Origin.UNKNOWN);
            }
            budget.steps(2);
            current = handler;
        }
        throw LuaError.runtime("loop in gettable");
    }

    void assign(Object object, Object key, Object value, Instruction in) {
        Object current = object;
        for (int i = 0; i < MAX_METATABLE_CHAIN; i++) {
            Object handler = metamethod(current, "__newindex");
            if (current instanceof Table table
                    && (handler == NIL || table.get(key, budget) != NIL)) {
                table.set(key, value, budget);
                return;
            }
            if (handler == NIL)
                throw typeError("index", current, i == 0 ? in.origin(0) : Origin.UNKNOWN);
            if (handler instanceof LuaFunction) {
                machine.callForValue(handler, current, key, value);
                return;
            }
            budget.steps(2);
            current = handler;
        }
        throw LuaError.runtime("loop in settable");
    }

    LuaFunction callable(Object callee, Origin origin) {
        if (callee instanceof LuaFunction function) return function;
        if (metamethod(callee, "__call") instanceof LuaFunction handler) return handler;
        throw typeError("call", callee, origin);
    }

    static double length(Object value, Instruction in) {
        if (value instanceof String text) return text.length();
        if (value instanceof Table table) return table.length();
        throw typeError("get length of", value, in.origin(0));
    }

    Object arithmetic(Object left, Object right, Instruction in) {
        Double x = Values.toNumber(left, budget);
        Double y = Values.toNumber(right, budget);
        if (x != null && y != null) return compute(in.op(), x, y);
        Object handler = eitherMetamethod(left, right, event(in.op()));
        if (handler != NIL) return machine.callForValue(handler, left, right);
        throw typeError(
                "perform arithmetic on", x == null ? left : right, in.origin(x == null ? 0 : 1));
    }

    private double compute(Op op, double x, double y) {
        return switch (op) {
            case ADD -> x + y;
            case SUBTRACT -> x - y;
            case MULTIPLY -> x * y;
            case DIVIDE -> x / y;
            case MODULO -> x - Math.floor(x / y) * y;
            case POWER -> power(x, y);
            default -> -x;
        };
    }

    /// C's `pow`, which gives 1 in some cases where Java's gives NaN.
    public double power(double base, double exponent) {
        budget.steps(POWER_STEPS);
        if (base == 1 || (base == -1 && Double.isInfinite(exponent))) return 1;
        return StrictMath.pow(base, exponent);
    }

    private static String event(Op op) {
        return switch (op) {
            case ADD -> "__add";
            case SUBTRACT -> "__sub";
            case MULTIPLY -> "__mul";
            case DIVIDE -> "__div";
            case MODULO -> "__mod";
            case POWER -> "__pow";
            default -> "__unm";
        };
    }

    /// Joins the instruction's operands from the right, and leaves the result in the first one.
    void concatenate(Object[] slots, int top, Instruction in) {
        int last = top - 1;
        while (last > in.a()) {
            int first = last;
            while (first > in.a() && isText(slots[first]) && isText(slots[first - 1])) first--;
            if (first < last) {
                slots[first] = join(slots, first, last);
            } else {
                first--;
                slots[first] =
                        concatenateByMetamethod(slots[first], slots[last], in, first - in.a());
            }
            last = first;
        }
    }

    private String join(Object[] slots, int first, int last) {
        var pieces = new String[last - first + 1];
        budget.steps(pieces.length);
        long length = 0;
        for (int i = 0; i < pieces.length; i++) {
            pieces[i] = Values.describe(slots[first + i], budget);
            length += pieces[i].length();
        }
        budget.allocateString(length);
        return pieces.length == 2 ? pieces[0].concat(pieces[1]) : String.join("", pieces);
    }

    private Object concatenateByMetamethod(Object left, Object right, Instruction in, int operand) {
        Object handler = eitherMetamethod(left, right, "__concat");
        if (handler != NIL) return machine.callForValue(handler, left, right);
        if (isText(left)) throw typeError("concatenate", right, in.origin(operand + 1));
        throw typeError("concatenate", left, in.origin(operand));
    }

    private static boolean isText(Object value) {
        return value instanceof String || value instanceof Double;
    }

    boolean equal(Object left, Object right) {
        if (Values.rawEquals(left, right, budget)) return true;
        if (!(left instanceof Table && right instanceof Table)) return false;
        Object handler = commonMetamethod(left, right, "__eq");
        return handler != NIL && holds(handler, left, right);
    }

    public boolean less(Object first, Object second) {
        if (first instanceof Double x && second instanceof Double y) return x < y;
        if (first instanceof String x && second instanceof String y) return order(x, y) < 0;
        Object handler = commonMetamethod(first, second, "__lt");
        if (handler == NIL) throw orderError(first, second);
        return holds(handler, first, second);
    }

    boolean lessOrEqual(Object first, Object second) {
        if (first instanceof Double x && second instanceof Double y) return x <= y;
        if (first instanceof String x && second instanceof String y) return order(x, y) <= 0;
        Object handler = commonMetamethod(first, second, "__le");
        if (handler != NIL) return holds(handler, first, second);
        Object less = commonMetamethod(first, second, "__lt");
        if (less == NIL) throw orderError(first, second);
        return !holds(less, second, first);
    }

    private int order(String x, String y) {
        budget.scan(Math.min(x.length(), y.length()));
        return x.compareTo(y);
    }

    private boolean holds(Object handler, Object x, Object y) {
        return Values.isTrue(machine.callForValue(handler, x, y));
    }

    private Object eitherMetamethod(Object left, Object right, String event) {
        Object handler = metamethod(left, event);
        return handler != NIL ? handler : metamethod(right, event);
    }

    private Object commonMetamethod(Object x, Object y, String event) {
        Object handler = metamethod(x, event);
        return Values.rawEquals(handler, metamethod(y, event), budget) ? handler : NIL;
    }

    private static LuaError orderError(Object x, Object y) {
        String first = Values.typeName(x);
        String second = Values.typeName(y);
        String operands =
                first.equals(second) ? "two " + first + " values" : first + " with " + second;
        return LuaError.runtime("attempt to compare " + operands);
    }

    private static LuaError typeError(String action, Object value, Origin origin) {
        return LuaError.runtime(
                "attempt to " + action + " " + origin.describe(Values.typeName(value)));
    }
}
