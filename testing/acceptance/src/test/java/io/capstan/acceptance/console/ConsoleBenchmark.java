package io.capstan.acceptance.console;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.PolicyOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;

/// The parts of `scripts/bench/console.sh` that need the client or a browser.
final class ConsoleBenchmark {
    private static final int LOADS = 3;

    private ConsoleBenchmark() {}

    /// The arguments are `tables NODE`, or `pages URL FOLDER-FOR-CHROMIUM`.
    public static void main(String[] arguments) throws IOException {
        if (arguments[0].equals("tables")) createTables(arguments[1]);
        else printLoadTimes(arguments[1], Files.createDirectories(Path.of(arguments[2])));
    }

    private static void createTables(String node) {
        TablePolicy policy = PolicyOptions.parse(Map.of("shards", "10")).orElseThrow();
        try (CapstanClient client = CapstanClient.builder().contact(node).build()) {
            for (int i = 0; i < 100; i++) client.createTable("table" + i, policy);
        }
    }

    private static void printLoadTimes(String url, Path profile) throws IOException {
        try (Browser browser = new Browser(profile)) {
            printLoadTime(browser, url, "overview", ".facts");
            printLoadTime(browser, url, "cluster", "[aria-label=Shards]");
            printLoadTime(browser, url, "lab", ".lanes");
            printLoadTime(browser, url, "tables", ".facts");
        }
    }

    /// The console forbids caching, so every load fetches all files.
    private static void printLoadTime(Browser browser, String url, String page, String selector)
            throws IOException {
        long[] millis = new long[LOADS];
        for (int i = 0; i < LOADS; i++) {
            browser.open("about:blank");
            browser.open(url + "#/" + page);
            browser.await("document.querySelector('" + selector + "')");
            millis[i] = Long.parseLong(browser.evaluate("Math.round(performance.now())"));
        }
        browser.screenshot(page);
        Arrays.sort(millis);
        System.out.println(
                "| " + page + " | " + millis[LOADS / 2] + " | " + millis[LOADS - 1] + " |");
    }
}
