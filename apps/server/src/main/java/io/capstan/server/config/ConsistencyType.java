package io.capstan.server.config;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;

/// One consistency level, without a fallback.
record ConsistencyType() implements SettingType<Consistency> {
    @Override
    public ParseResult<Consistency> parse(String text) {
        return LevelChoice.parseLevel(text);
    }

    @Override
    public String syntax() {
        return "LEVEL";
    }

    @Override
    public String range() {
        return "linearizable, bounded(5s), causal, read_your_writes, monotonic_reads or eventual";
    }
}
