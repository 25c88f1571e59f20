package io.capstan.acceptance.counts;

import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes each basic block of Capstan's classes report its length to [CountingAgent] when it begins.
/// A block that an exception ends early thus counts whole.
final class BytecodeCounting implements ClassFileTransformer {
    private static final String PRODUCT = "io/capstan/";
    private static final ClassDesc AGENT = ClassDesc.of(CountingAgent.class.getName());
    private static final MethodTypeDesc REPORT = MethodTypeDesc.of(CD_void, CD_int, CD_int);

    /// Without the debugging tables, only jumps and handlers have labels.
    private final ClassFile files =
            ClassFile.of(
                    ClassFile.DebugElementsOption.DROP_DEBUG,
                    ClassFile.ClassHierarchyResolverOption.of(
                            ClassHierarchyResolver.ofResourceParsing(
                                    ClassLoader.getSystemClassLoader())));

    @Override
    public byte @Nullable [] transform(
            @Nullable ClassLoader loader,
            @Nullable String name,
            @Nullable Class<?> redefined,
            @Nullable ProtectionDomain domain,
            byte[] bytes) {
        if (name == null || !name.startsWith(PRODUCT) || name.startsWith(PRODUCT + "acceptance/"))
            return null;
        try {
            return counting(files.parse(bytes), name.substring(PRODUCT.length()).replace('/', '.'));
        } catch (RuntimeException failure) {
            // The JVM would swallow it, and the class would run uncounted.
            System.err.println("cannot count the bytecodes of " + name + ": " + failure);
            Runtime.getRuntime().halt(1);
            return null;
        }
    }

    private byte[] counting(ClassModel type, String name) {
        return files.transformClass(
                type,
                (builder, element) -> {
                    if (element instanceof MethodModel method
                            && !method.methodName().equalsString(ConstantDescs.CLASS_INIT_NAME)) {
                        int number = CountingAgent.numberOf(name + "." + method.methodName());
                        builder.transformMethod(
                                method,
                                (copy, part) -> {
                                    if (part instanceof CodeModel code)
                                        copy.withCode(out -> writeBlocks(code, number, out));
                                    else copy.with(part);
                                });
                    } else {
                        builder.with(element);
                    }
                });
    }

    private static void writeBlocks(CodeModel code, int method, CodeBuilder out) {
        List<CodeElement> block = new ArrayList<>();
        for (CodeElement element : code) {
            if (element instanceof LabelTarget) {
                flush(block, method, out);
                out.with(element);
                continue;
            }
            block.add(element);
            if (element instanceof BranchInstruction) flush(block, method, out);
        }
        flush(block, method, out);
    }

    private static void flush(List<CodeElement> block, int method, CodeBuilder out) {
        int length = 0;
        for (CodeElement element : block) if (element instanceof Instruction) length++;
        if (length > 0)
            out.loadConstant(method).loadConstant(length).invokestatic(AGENT, "report", REPORT);
        block.forEach(out::with);
        block.clear();
    }
}
