package io.capstan.server.config;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.locality.Locality;

/// A node's region and zone.
public record LocalityType() implements SettingType<Locality> {
    @Override
    public ParseResult<Locality> parse(String text) {
        return Locality.parse(text);
    }

    @Override
    public String syntax() {
        return "region=NAME,zone=NAME";
    }
}
