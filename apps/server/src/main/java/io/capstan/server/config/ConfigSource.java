package io.capstan.server.config;

/// Where a value comes from. As text it is what a person can look up: `--listen`, `CAPSTAN_LISTEN`,
/// `node.conf:3` or `default`.
///
/// Later sources override earlier ones: default, file, environment, flag.
public sealed interface ConfigSource {
    /// Nobody set the value.
    record Default() implements ConfigSource {
        @Override
        public String toString() {
            return "default";
        }
    }

    /// A line of a file, starting at 1; 0 means the whole file.
    record Line(String file, int number) implements ConfigSource {
        @Override
        public String toString() {
            return number == 0 ? file : file + ":" + number;
        }
    }

    record Variable(String name) implements ConfigSource {
        @Override
        public String toString() {
            return name;
        }
    }

    record Flag(String name) implements ConfigSource {
        @Override
        public String toString() {
            return name;
        }
    }
}
