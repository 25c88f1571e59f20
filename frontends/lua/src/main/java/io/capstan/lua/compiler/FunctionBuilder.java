package io.capstan.lua.compiler;

import io.capstan.lua.value.LuaError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Collects the instructions of one function, and tracks its locals and its operand stack.
///
/// The operand stack is empty between statements, so a jump out of a block needs no cleanup.
final class FunctionBuilder {
    private final Tokens tokens;
    private final String chunkName;
    private final @Nullable FunctionBuilder outer;
    private final int functionDepth;
    private final int firstLine;

    /// The locals in scope, in this function and all that enclose it.
    private final Map<String, Local> visible;

    private final List<Draft> code = new ArrayList<>();
    private final List<Local> locals = new ArrayList<>();
    private final List<Local> parameters = new ArrayList<>();
    private final List<Local> upvalues = new ArrayList<>();
    private final List<Prototype.Capture> captures = new ArrayList<>();
    private boolean varargs;
    private int maxLocals;
    private int height;
    private int maxHeight;

    FunctionBuilder(Tokens tokens, String chunkName) {
        this(tokens, chunkName, null);
    }

    private FunctionBuilder(Tokens tokens, String chunkName, @Nullable FunctionBuilder outer) {
        this.tokens = tokens;
        this.chunkName = chunkName;
        this.outer = outer;
        this.functionDepth = outer == null ? 0 : outer.functionDepth + 1;
        this.visible = outer == null ? new LinkedHashMap<>() : outer.visible;
        this.firstLine = tokens.lastLine();
    }

    FunctionBuilder inner() {
        return new FunctionBuilder(tokens, chunkName, this);
    }

    void allowVarargs() {
        varargs = true;
    }

    boolean hasVarargs() {
        return varargs;
    }

    Prototype finish() {
        emit(Op.RETURN, 0);
        closeScope(0);
        var captured = new ArrayList<Integer>();
        for (Local parameter : parameters) if (parameter.captured) captured.add(parameter.slot);
        var instructions = new ArrayList<Instruction>(code.size());
        for (Draft draft : code) instructions.add(draft.finish(maxLocals));
        var layout =
                new Prototype.Layout(
                        parameters.size(),
                        varargs,
                        maxLocals,
                        maxLocals + maxHeight,
                        List.copyOf(captured));
        return new Prototype(chunkName, layout, captures, instructions);
    }

    Draft emit(Op op) {
        var draft = new Draft(op, tokens.lastLine());
        code.add(draft);
        setHeight(height + op.growth);
        return draft;
    }

    Draft emit(Op op, int a) {
        Draft draft = emit(op);
        draft.a = a;
        return draft;
    }

    Draft emitWith(Op op, Object constant) {
        Draft draft = emit(op);
        draft.constant = constant;
        return draft;
    }

    /// The index of the next instruction.
    int here() {
        return code.size();
    }

    void jumpHere(Draft jump) {
        jump.b = here();
    }

    /// The number of operands on the stack.
    int height() {
        return height;
    }

    void setHeight(int newHeight) {
        if (newHeight > ChunkCompiler.MAX_OPERANDS) {
            throw tokens.unexpected("function or expression too complex");
        }
        height = newHeight;
        maxHeight = Math.max(maxHeight, height);
    }

    void dropTo(int newHeight) {
        if (height > newHeight) emit(Op.DROP, newHeight);
        height = newHeight;
    }

    /// Returns what [#closeScope] needs, which is also the slot of the next local.
    int openScope() {
        return locals.size();
    }

    void closeScope(int scope) {
        while (locals.size() > scope) {
            Local local = locals.removeLast();
            if (local.shadowed == null) visible.remove(local.name);
            else visible.put(local.name, local.shadowed);
        }
    }

    Local declare(String name) {
        if (locals.size() == ChunkCompiler.MAX_LOCALS) {
            throw tooMany(ChunkCompiler.MAX_LOCALS + " local variables");
        }
        var local = new Local(name, locals.size(), functionDepth, visible.get(name));
        visible.put(name, local);
        locals.add(local);
        maxLocals = Math.max(maxLocals, locals.size());
        return local;
    }

    void declareParameter(String name) {
        parameters.add(declare(name));
    }

    /// Declares locals and pops their values.
    void initialize(List<String> names) {
        var declared = new ArrayList<Local>();
        for (String name : names) declared.add(declare(name));
        for (Local local : declared.reversed()) emit(Op.NEW_CELL, local.slot).local = local;
    }

    Origin read(String name) {
        return access(name, Op.GET_LOCAL, Op.GET_UPVALUE, Op.GET_GLOBAL);
    }

    void write(String name) {
        access(name, Op.SET_LOCAL, Op.SET_UPVALUE, Op.SET_GLOBAL);
    }

    private Origin access(String name, Op ofLocal, Op ofUpvalue, Op ofGlobal) {
        Local local = visible.get(name);
        if (local == null) {
            emitWith(ofGlobal, name);
            return new Origin("global", name);
        }
        if (local.functionDepth == functionDepth) {
            emit(ofLocal, local.slot).local = local;
            return new Origin("local", name);
        }
        emit(ofUpvalue, upvalue(local));
        return new Origin("upvalue", name);
    }

    /// Every function between the local's own and this one passes it on.
    private int upvalue(Local local) {
        int known = upvalues.indexOf(local);
        if (known >= 0) return known;
        if (upvalues.size() == ChunkCompiler.MAX_UPVALUES) {
            throw tooMany(ChunkCompiler.MAX_UPVALUES + " upvalues");
        }
        local.captured = true;
        boolean fromSlot = local.functionDepth == functionDepth - 1;
        int index = fromSlot ? local.slot : Objects.requireNonNull(outer).upvalue(local);
        captures.add(new Prototype.Capture(fromSlot, index));
        upvalues.add(local);
        return upvalues.size() - 1;
    }

    private LuaError tooMany(String limit) {
        String function = outer == null ? "main function" : "function at line " + firstLine;
        return tokens.error(function + " has more than " + limit);
    }
}
