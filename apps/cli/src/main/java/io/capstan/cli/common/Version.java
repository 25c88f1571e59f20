package io.capstan.cli.common;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import picocli.CommandLine.IVersionProvider;

/// The version of this build: the project's version, and the commit if the launcher knows it.
public final class Version implements IVersionProvider {
    private static final String PROPERTIES = "/io/capstan/cli/build.properties";

    @Override
    public String[] getVersion() {
        return new String[] {"capstan " + number() + " (commit " + commit() + ")"};
    }

    static String number() {
        var properties = new Properties();
        try (InputStream in = Version.class.getResourceAsStream(PROPERTIES)) {
            if (in != null) properties.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties.getProperty("version", "unknown");
    }

    public static String commit() {
        return System.getProperty("capstan.commit", "unknown");
    }
}
