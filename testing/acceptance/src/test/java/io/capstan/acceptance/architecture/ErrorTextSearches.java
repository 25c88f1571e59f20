package io.capstan.acceptance.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Finds code that searches, splits or compares the text of one of Capstan's errors.
///
/// It follows the text through local variables, concatenations, lambdas, and the parameters and
/// results of methods, but not through fields or around loops. Passing a text on, cutting it to a
/// length and replacing fixed words take no fact from it.
final class ErrorTextSearches {
    /// A value is a set of these bits, followed by one for each parameter that it comes from.
    private static final long ERROR_TEXT = 1;

    private static final long CONSTANT = 2;
    private static final long SEARCHING_LAMBDA = 4;
    private static final int FIRST_PARAMETER = 3;

    private static final Pattern GIVES_TEXT =
            Pattern.compile(
                    "(io/capstan/.*\\.(get(Localized)?Message|message|detail|reason|problem|why|hint)|io/capstan/.*(Exception|Failure|Refusal|Refused|Outcome)\\.toString|io/capstan/.*Exception\\.text|java/lang/(Throwable|Exception|RuntimeException)\\.getMessage)\\(\\)Ljava/lang/String;");
    private static final Pattern SEARCHES =
            Pattern.compile(
                    "java/(lang/String(Builder)?\\.(contains|startsWith|endsWith|matches|regionMatches|indexOf|lastIndexOf|split|replaceFirst|replaceAll|hashCode)|util/regex/Pattern\\.\\w+|util/(Scanner|StringTokenizer)\\.<init>|lang/\\w+\\.parse\\w+)\\(.*");
    private static final Pattern COMPARES =
            Pattern.compile("java/.*\\.(equals|equalsIgnoreCase|contentEquals|compareTo)\\(.*");
    private static final Pattern PASSES_ON =
            Pattern.compile("java/(lang/String|util/Objects|util/Optional|util/stream/Stream).*;");

    /// What a method searches, and what it returns.
    private record Summary(long searched, long returned) {}

    private final Map<String, MethodModel> methods = new TreeMap<>();
    private final Map<String, Summary> summaries = new HashMap<>();
    private final SortedSet<String> found = new TreeSet<>();
    private final Predicate<String> isExempt;

    private ErrorTextSearches(Predicate<String> isExempt) {
        this.isExempt = isExempt;
    }

    /// Each finding reads `package/Class.method -> what it calls`. `isExempt` gets such a name.
    static SortedSet<String> in(Iterable<JavaClass> classes, Predicate<String> isExempt)
            throws IOException {
        var search = new ErrorTextSearches(isExempt);
        for (JavaClass type : classes)
            try (InputStream in = type.getSource().orElseThrow().getUri().toURL().openStream()) {
                ClassModel model =
                        ClassFile.of(ClassFile.DebugElementsOption.DROP_DEBUG)
                                .parse(in.readAllBytes());
                for (MethodModel method : model.methods())
                    search.methods.put(
                            model.thisClass().asInternalName()
                                    + "."
                                    + method.methodName()
                                    + method.methodType(),
                            method);
            }
        search.methods.keySet().forEach(search::summaryOf);
        return search.found;
    }

    private Summary summaryOf(String method) {
        Summary known = summaries.get(method);
        if (known != null) return known;
        Summary summary =
                new Summary(
                        SEARCHES.matcher(method).matches() ? -1L << FIRST_PARAMETER : 0,
                        GIVES_TEXT.matcher(method).matches()
                                ? ERROR_TEXT
                                : PASSES_ON.matcher(method).matches() ? -1L << FIRST_PARAMETER : 0);
        summaries.put(method, summary);
        MethodModel body = methods.get(method);
        if (body != null && !isExempt.test(name(method)))
            summary = new Walk(name(method), summary.returned).through(body);
        summaries.put(method, summary);
        return summary;
    }

    private static String name(String method) {
        return method.substring(0, method.indexOf('(')).replace("io/capstan/", "");
    }

    /// One pass through the instructions of a method.
    private final class Walk {
        private record State(List<Long> stack, Map<Integer, Long> locals) {}

        private final String name;
        private final List<Long> stack = new ArrayList<>();
        private final Map<Integer, Long> locals = new HashMap<>();
        private final Map<Label, List<State>> jumps = new HashMap<>();
        private long searched;
        private long returned;

        Walk(String name, long returned) {
            this.name = name;
            this.returned = returned;
        }

        Summary through(MethodModel method) {
            int slot = 0;
            int bit = FIRST_PARAMETER;
            if (!method.flags().has(AccessFlag.STATIC)) locals.put(slot++, 1L << bit++);
            for (ClassDesc type : method.methodTypeSymbol().parameterList()) {
                locals.put(slot, 1L << bit++);
                slot += TypeKind.from(type).slotSize();
            }
            method.code().ifPresent(code -> code.forEach(this::step));
            return new Summary(searched, returned);
        }

        private void step(CodeElement element) {
            switch (element) {
                case LoadInstruction load -> stack.add(locals.getOrDefault(load.slot(), 0L));
                case StoreInstruction store -> locals.put(store.slot(), pop());
                case ConstantInstruction _ -> stack.add(CONSTANT);
                case InvokeInstruction call -> invoke(call);
                case InvokeDynamicInstruction call -> link(call);
                case FieldInstruction field -> access(field.opcode());
                case NewObjectInstruction _ -> stack.add(0L);
                case ArrayLoadInstruction _ -> pop();
                case ArrayStoreInstruction _ -> pop(3);
                case OperatorInstruction it when !it.opcode().name().matches(".NEG|ARRAYLENGTH") ->
                        pop();
                case StackInstruction it when it.opcode().name().startsWith("POP") -> pop();
                case StackInstruction _ -> stack.addAll(Collections.nCopies(2, pop()));
                case BranchInstruction branch -> jump(branch);
                case LabelTarget target ->
                        jumps.getOrDefault(target.label(), List.of()).forEach(this::join);
                case ReturnInstruction _ -> returned |= pop();
                case ThrowInstruction _, TableSwitchInstruction _, LookupSwitchInstruction _ ->
                        pop();
                default -> {}
            }
        }

        private void access(Opcode opcode) {
            if (opcode != Opcode.GETSTATIC) pop(opcode == Opcode.PUTFIELD ? 2 : 1);
            if (opcode.name().startsWith("GET"))
                stack.add(opcode == Opcode.GETSTATIC ? CONSTANT : 0L);
        }

        private void jump(BranchInstruction branch) {
            String opcode = branch.opcode().name();
            if (opcode.startsWith("IF")) pop(opcode.contains("CMP") ? 2 : 1);
            jumps.computeIfAbsent(branch.target(), _ -> new ArrayList<>())
                    .add(new State(List.copyOf(stack), new HashMap<>(locals)));
            if (opcode.startsWith("GOTO")) stack.clear();
        }

        private void join(State other) {
            other.locals.forEach((slot, value) -> locals.merge(slot, value, (a, b) -> a | b));
            List<Long> own = pop(other.stack.size());
            for (int i = 0; i < own.size(); i++) stack.add(own.get(i) | other.stack.get(i));
        }

        private void invoke(InvokeInstruction call) {
            String callee = call.owner().asInternalName() + "." + call.name() + call.type();
            List<Long> arguments =
                    pop(
                            call.typeSymbol().parameterCount()
                                    + (call.opcode() == Opcode.INVOKESTATIC ? 0 : 1));
            long all = select(-1, arguments);
            if ((all & SEARCHING_LAMBDA) != 0
                    || (arguments.contains(CONSTANT) && COMPARES.matcher(callee).matches()))
                search(all, callee);
            long result = apply(callee, arguments);
            if (!call.typeSymbol().returnType().equals(ConstantDescs.CD_void)) stack.add(result);
        }

        /// A lambda stands for its result, and a concatenation for its parts.
        private void link(InvokeDynamicInstruction call) {
            List<Long> captured = pop(call.typeSymbol().parameterCount());
            if (call.bootstrapArgs().size() > 1
                    && call.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc body) {
                String owner = body.owner().descriptorString();
                String callee =
                        owner.substring(1, owner.length() - 1)
                                + "."
                                + body.methodName()
                                + body.lookupDescriptor();
                boolean searches =
                        (summaryOf(callee).searched >>> (FIRST_PARAMETER + captured.size())) != 0;
                stack.add(apply(callee, captured) | (searches ? SEARCHING_LAMBDA : 0));
            } else stack.add(select(-1, captured));
        }

        private long apply(String callee, List<Long> arguments) {
            Summary summary = summaryOf(callee);
            search(select(summary.searched, arguments), callee);
            return ((summary.returned & ERROR_TEXT) | select(summary.returned, arguments))
                    & ~SEARCHING_LAMBDA;
        }

        private void search(long value, String callee) {
            searched |= value;
            if ((value & ERROR_TEXT) != 0) found.add(name + " -> " + name(callee));
        }

        private static long select(long parameters, List<Long> arguments) {
            long value = 0;
            for (int i = 0; i < arguments.size(); i++)
                if ((parameters & (1L << (FIRST_PARAMETER + i))) != 0) value |= arguments.get(i);
            return value;
        }

        private long pop() {
            return stack.isEmpty() ? 0 : stack.removeLast();
        }

        private List<Long> pop(int count) {
            List<Long> values = new ArrayList<>();
            for (int i = 0; i < count; i++) values.addFirst(pop());
            return values;
        }
    }
}
