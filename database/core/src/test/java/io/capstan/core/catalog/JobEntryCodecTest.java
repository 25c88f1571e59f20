package io.capstan.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.JobEntry.State;
import io.capstan.core.catalog.JobEntry.Work;
import io.capstan.core.id.NodeId;
import io.capstan.core.wire.WireWriter;
import org.junit.jupiter.api.Test;

class JobEntryCodecTest {
    @Test
    void aRowWithoutTheLostFlagDecodesAsNotLost() {
        WireWriter before = new WireWriter(64);
        before.i64(4).u8(2).i64(7).u8(1).text("why");
        JobEntry job = new JobEntry(4, new Work.Remove(new NodeId(7)), false, State.RUNNING, "why");
        assertThat(JobEntryCodec.INSTANCE.decode(before.bytes())).isEqualTo(job);
        assertThat(JobEntryCodec.INSTANCE.encode(job)).isEqualTo(before.bytes());
    }
}
