package io.capstan.acceptance;

import java.io.File;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/// Lets the processes that tests start run from the class path in the variable `BUILT_JARS`. A JVM
/// uses a start-up cache only if its class path begins with the jars that the cache was made of.
public final class BuiltJarsFirst implements LauncherSessionListener {
    private static final String CLASS_PATH = "java.class.path";

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        String jars = System.getenv("BUILT_JARS");
        String own = System.getProperty(CLASS_PATH);
        if (jars != null && !own.startsWith(jars))
            System.setProperty(CLASS_PATH, jars + File.pathSeparator + own);
    }
}
