package io.capstan.zookeeper.call;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one [Step] gives. The parts that it does not have are empty.
///
/// @param names children, ephemeral nodes, or the path of a new node
public record StepResult(
        Code code, NodeStat stat, @Nullable Bytes data, List<String> names, Acl acl, long number) {
    public static final StepResult DONE = of(Code.OK);

    public static StepResult of(Code code) {
        return new StepResult(code, NodeStat.ZERO, null, List.of(), Acl.OPEN, 0);
    }

    public static StepResult of(NodeStat stat) {
        return of(stat, List.of());
    }

    public static StepResult of(NodeStat stat, List<String> names) {
        return new StepResult(Code.OK, stat, null, names, Acl.OPEN, 0);
    }

    public static StepResult ofNumber(long number) {
        return new StepResult(Code.OK, NodeStat.ZERO, null, List.of(), Acl.OPEN, number);
    }

    public boolean isOk() {
        return code == Code.OK;
    }

    static StepResult read(WireReader in) {
        return new StepResult(
                Code.read(in),
                in.bool() ? NodeStat.read(in) : NodeStat.ZERO,
                Fields.readData(in),
                Fields.readList(in, WireReader::text),
                Acl.read(in),
                in.varint());
    }

    void write(WireWriter out) {
        boolean hasStat = !stat.equals(NodeStat.ZERO);
        code.write(out).bool(hasStat);
        if (hasStat) stat.write(out);
        Fields.writeList(Fields.writeData(out, data), names, (name, _) -> out.text(name));
        acl.write(out).varint(number);
    }
}
