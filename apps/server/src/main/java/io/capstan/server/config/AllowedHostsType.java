package io.capstan.server.config;

import io.capstan.core.consistency.ParseResult;
import io.capstan.saga.http.AllowedHosts;

/// A comma-separated list of the hosts of HTTP services.
record AllowedHostsType() implements SettingType<AllowedHosts> {
    @Override
    public ParseResult<AllowedHosts> parse(String text) {
        return AllowedHosts.parse(text);
    }

    @Override
    public String syntax() {
        return AllowedHosts.SYNTAX;
    }
}
