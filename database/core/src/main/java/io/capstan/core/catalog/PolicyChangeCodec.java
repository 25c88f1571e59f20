package io.capstan.core.catalog;

import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.TablePolicyCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Encodes the value of a row `table_policy/<id>`.
public enum PolicyChangeCodec implements Codec<PolicyChange> {
    INSTANCE;

    @Override
    public void write(PolicyChange value, WireWriter out) {
        out.i64(value.table().value()).varint(value.number()).u8(value.stage().number());
        TablePolicyCodec.INSTANCE.write(value.from(), out);
        TablePolicyCodec.INSTANCE.write(value.to(), out);
        out.i64(value.historySince().value());
    }

    @Override
    public PolicyChange read(WireReader in) {
        return new PolicyChange(
                new TableId(in.i64()),
                in.varint(),
                stage(in.u8()),
                TablePolicyCodec.INSTANCE.read(in),
                TablePolicyCodec.INSTANCE.read(in),
                new HybridTime(in.i64()));
    }

    private static PolicyChange.Stage stage(int number) {
        for (PolicyChange.Stage stage : PolicyChange.Stage.values())
            if (stage.number() == number) return stage;

        throw new MalformedDataException("unknown stage of a policy change: " + number);
    }
}
