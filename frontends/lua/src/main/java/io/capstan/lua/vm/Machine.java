package io.capstan.lua.vm;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.compiler.Origin;
import io.capstan.lua.compiler.Prototype;
import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;
import java.util.Arrays;
import java.util.List;

/// One run of a script: its globals, its budget and its calls. One thread uses it.
///
/// Java recurses only where a builtin or a metamethod calls a function, and [#MAX_REENTRIES] bounds
/// that. After a [BudgetExceeded] the machine cannot be used again.
public final class Machine {
    /// Nested calls from Java: `pcall`, metamethods, comparators, replacement functions. One more
    /// is the Lua error "C stack overflow".
    public static final int MAX_REENTRIES = 40;

    /// The values that one builtin, such as `unpack`, returns. More is a Lua error.
    public static final int MAX_RESULTS = 8000;

    private static final int BUILTIN_STEPS = 3;
    private static final int ERROR_STEPS = 200;

    final Budget budget;
    final Table globals;
    final CallStack calls;
    final Operations operations;
    private final Interpreter interpreter;
    private final List<Object> attachments;
    private int reentries;

    /// @param attachments the state that builtins keep for this run; see [#attachment]
    public Machine(Budget budget, Table globals, Table stringMetatable, List<Object> attachments) {
        this.budget = budget;
        this.globals = globals;
        this.attachments = attachments;
        this.calls = new CallStack(budget);
        this.operations = new Operations(this, budget, stringMetatable);
        this.interpreter = new Interpreter(this, budget, calls, operations, globals);
    }

    public Budget budget() {
        return budget;
    }

    public Operations operations() {
        return operations;
    }

    /// The run's object of this type. All runs share the builtins, which find their state here.
    public <T> T attachment(Class<T> type) {
        for (Object attachment : attachments) {
            if (type.isInstance(attachment)) return type.cast(attachment);
        }
        throw new IllegalStateException("the run has no " + type.getName());
    }

    /// Makes a function of a compiled chunk.
    public LuaFunction load(Prototype chunk) {
        return new Closure(chunk, budget);
    }

    /// Calls a function and catches its Lua errors.
    public Completion protectedCall(Object function, Object... arguments) {
        int depth = calls.depth();
        int builtins = calls.top().builtins;
        int reentriesBefore = reentries;
        try {
            return new Completion.Returned(Arrays.asList(call(function, arguments)));
        } catch (LuaError error) {
            budget.steps(ERROR_STEPS + 20L * (reentries - reentriesBefore));
            Completion failed = failure(error);
            while (calls.depth() > depth) calls.pop();
            calls.top().builtins = builtins;
            reentries = reentriesBefore;
            return failed;
        }
    }

    /// Calls a function and returns its first result.
    public Object callForValue(Object function, Object... arguments) {
        Object[] results = call(function, arguments);
        return results.length == 0 ? NIL : results[0];
    }

    private Object[] call(Object callee, Object[] arguments) {
        if (reentries == MAX_REENTRIES) throw LuaError.runtime("C stack overflow");
        reentries++;
        LuaFunction function = operations.callable(callee, Origin.UNKNOWN);
        Object[] all = callee instanceof LuaFunction ? arguments : prepend(callee, arguments);
        Object[] results =
                switch (function) {
                    case Builtin builtin -> callBuiltin(builtin, all);
                    case Closure closure ->
                            interpreter.execute(new Frame(closure, all, 0, all.length, budget));
                };
        reentries--;
        return results;
    }

    Object[] callBuiltin(Builtin builtin, Object[] arguments) {
        budget.steps((long) BUILTIN_STEPS + arguments.length);
        Frame caller = calls.top();
        caller.builtins++;
        Object result = builtin.body.call(new Arguments(this, arguments));
        caller.builtins--;
        return result instanceof Object[] several ? several : new Object[] {result};
    }

    private Completion failure(LuaError error) {
        Object value = error.value();
        if (value instanceof String message) {
            // A message can quote a long name from the source, which nothing else has paid for.
            budget.allocateString(message.length() + 80L);
            value = calls.position(error.level(), budget) + message;
        }
        Frame frame = calls.top();
        int line = calls.depth() == 0 ? 0 : frame.current().line();
        return new Completion.Failed(value, frame.closure.prototype.chunkName(), line);
    }

    private static Object[] prepend(Object first, Object[] rest) {
        var all = new Object[rest.length + 1];
        all[0] = first;
        System.arraycopy(rest, 0, all, 1, rest.length);
        return all;
    }
}
