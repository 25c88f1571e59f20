package io.capstan.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.server.admin.AdminResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The page, style sheet and scripts of the console, from the program's jars.
public final class StaticFiles {
    private static final Pattern FILE = Pattern.compile("(?:/[a-z-]+)+\\.([a-z]+)");
    private static final Map<String, String> TYPES =
            Map.of(
                    "html",
                    "text/html",
                    "css",
                    "text/css",
                    "js",
                    "text/javascript",
                    "svg",
                    "image/svg+xml");

    /// The versions are those in this module's pom.
    private static final String PREACT = "/META-INF/resources/webjars/preact/10.28.0/";

    private static final Map<String, String> LIBRARIES =
            Map.of(
                    "/lib/preact.js",
                    PREACT + "dist/preact.module.js",
                    "/lib/hooks.js",
                    PREACT + "hooks/dist/hooks.module.js",
                    "/lib/htm.js",
                    "/META-INF/resources/_static/htm/3.1.1/dist/htm.module.js");

    private final Map<String, AdminResponse> loaded = new ConcurrentHashMap<>();

    /// `path`: the part after `/console`.
    public AdminResponse get(String path) {
        return loaded.computeIfAbsent(path.length() <= 1 ? "/index.html" : path, StaticFiles::load);
    }

    private static AdminResponse load(String path) {
        Matcher file = FILE.matcher(path);
        String type = file.matches() ? TYPES.get(file.group(1)) : null;
        String resource = LIBRARIES.getOrDefault(path, "/io/capstan/console/web" + path);
        try (InputStream in =
                type == null ? null : StaticFiles.class.getResourceAsStream(resource)) {
            if (in == null)
                throw RequestRefusedException.notFound("the console has no page " + path);
            // Preact's hooks import it by name. An import map would need an inline script.
            String text =
                    new String(in.readAllBytes(), UTF_8)
                            .replace("from\"preact\"", "from\"./preact.js\"");
            return new AdminResponse(AdminResponse.OK, type + "; charset=utf-8", text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
