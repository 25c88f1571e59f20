package io.capstan.acceptance.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.console.http.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Uses the console as a person does, with real events of mouse and keyboard. A control is named by
/// the beginning of its label.
final class Browser implements AutoCloseable {
    /// The system property that names a folder for screenshots.
    static final String SCREENSHOTS = "capstan.screenshots";

    private static final int MAX_TABS = 200;
    private static final Map<String, Integer> KEY_CODES =
            Map.of("Tab", 9, "Enter", 13, "Escape", 27, "End", 35, "ArrowDown", 40);

    private final Chromium chromium;

    Browser(Path profile) throws IOException {
        chromium = new Chromium(profile);
        for (String domain : List.of("Network", "Runtime", "Log"))
            chromium.call(domain + ".enable", Map.of());
        chromium.call(
                "Browser.setDownloadBehavior",
                Map.of("behavior", "allow", "downloadPath", profile.toString()));
        setScreen(1280, "light");
    }

    void open(String url) {
        chromium.call("Page.navigate", Map.of("url", url));
    }

    void setScreen(int width, String theme) {
        chromium.call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 800, "deviceScaleFactor", 1, "mobile", false));
        chromium.call(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(Map.of("name", "prefers-color-scheme", "value", theme))));
    }

    String evaluate(String script) {
        var answer =
                chromium.call(
                        "Runtime.evaluate",
                        Map.of("expression", script, "awaitPromise", true, "returnByValue", true));
        assertThat(Chromium.field(answer, "result", "exceptionDetails")).isEmpty();
        return Chromium.field(answer, "result", "result", "value");
    }

    void await(String condition) {
        try {
            ConsoleCluster.await(condition, () -> holds(condition));
        } catch (AssertionError never) {
            throw new AssertionError(
                    "the page shows: "
                            + evaluate(
                                            "(document.querySelector('main') ?? document.body).innerText")
                                    .replace('\n', ' ')
                            + errors()
                            + "; it lacks "
                            + condition,
                    never);
        }
    }

    boolean holds(String condition) {
        return evaluate("!!(" + condition + ")").equals("true");
    }

    void awaitText(String text) {
        await("document.body?.textContent.includes(" + Json.print(text) + ")");
    }

    /// Waits for the control, and returns a script that finds it.
    private String control(String label) {
        String script =
                """
                [...(document.querySelector('dialog') ?? document).querySelectorAll('a, button, input, select, textarea')]
                  .filter(each => each.ariaDisabled !== 'true')
                  .find(each => (each.ariaLabel ?? (each.labels?.[0] ?? each).textContent).startsWith(%s))
                """
                        .formatted(Json.print(label));
        await(script);
        return script;
    }

    void click(String label) {
        drag(control(label), 0.5, 0.5, 0.5);
    }

    /// Drags horizontally over the element that a script finds. Places are fractions of its size.
    void drag(String element, double fromX, double toX, double y) {
        evaluate(element + ".scrollIntoView({block: 'nearest'})");
        mouse("mousePressed", element, fromX, y);
        mouse("mouseMoved", element, toX, y);
        mouse("mouseReleased", element, toX, y);
    }

    private void mouse(String type, String element, double x, double y) {
        String[] at =
                evaluate(
                                "(box => `${box.x + box.width * %s} ${box.y + box.height * %s}`)(%s.getBoundingClientRect())"
                                        .formatted(x, y, element))
                        .split(" ", 2);
        chromium.call(
                "Input.dispatchMouseEvent",
                Map.of(
                        "type",
                        type,
                        "button",
                        "left",
                        "clickCount",
                        1,
                        "x",
                        Double.valueOf(at[0]),
                        "y",
                        Double.valueOf(at[1])));
    }

    /// Goes to the control with Tab or Shift+Tab, and presses a key there.
    void press(String label, String key) {
        String control = control(label);
        boolean backwards =
                holds(
                        control
                                + ".compareDocumentPosition(document.activeElement) & Node.DOCUMENT_POSITION_FOLLOWING");
        for (int tabs = 0; !holds("document.activeElement === " + control); tabs++) {
            assertThat(tabs).as("tabs to reach %s", label).isLessThan(MAX_TABS);
            key("Tab", backwards);
        }
        key(key, false);
    }

    void enter(String label) {
        press(label, "Enter");
    }

    /// Appends to a field.
    void type(String label, String text) {
        press(label, "End");
        chromium.call("Input.insertText", Map.of("text", text));
    }

    private void key(String key, boolean shift) {
        for (String type : List.of("keyDown", "keyUp"))
            chromium.call(
                    "Input.dispatchKeyEvent",
                    Map.of(
                            "type",
                            type,
                            "key",
                            key,
                            "windowsVirtualKeyCode",
                            requireNonNull(KEY_CODES.get(key)),
                            "modifiers",
                            shift ? 8 : 0,
                            "text",
                            key.equals("Enter") ? "\r" : ""));
    }

    /// What axe finds with all its default rules, one line for each element.
    String accessibilityFindings() throws IOException {
        if (!holds("window.axe"))
            try (InputStream axe =
                    requireNonNull(Browser.class.getResourceAsStream("/axe.min.js"))) {
                evaluate(new String(axe.readAllBytes(), UTF_8) + ";0");
            }
        return evaluate(
                """
                axe.run({resultTypes: ['violations'], preload: false}).then(result => result.violations
                  .flatMap(rule => rule.nodes.map(node => `${rule.id}: ${node.html} ${node.failureSummary}`)).join('\\n'))
                """);
    }

    /// Saves the whole page, if [#SCREENSHOTS] is set.
    void screenshot(String name) throws IOException {
        String folder = System.getProperty(SCREENSHOTS);
        if (folder == null) return;
        var answer = chromium.call("Page.captureScreenshot", Map.of("captureBeyondViewport", true));
        Files.write(
                Files.createDirectories(Path.of(folder)).resolve(name + ".png"),
                Base64.getDecoder().decode(Chromium.field(answer, "result", "data")));
    }

    List<String> requestedUrls() {
        return chromium.events("Network.requestWillBeSent", "request", "url");
    }

    /// Uncaught exceptions, and violations of the content security policy.
    List<String> errors() {
        return Stream.concat(
                        chromium
                                .events(
                                        "Runtime.exceptionThrown",
                                        "exceptionDetails",
                                        "exception",
                                        "description")
                                .stream(),
                        chromium.events("Log.entryAdded", "entry").stream()
                                .filter(entry -> entry.contains("source=security")))
                .toList();
    }

    @Override
    public void close() {
        chromium.close();
    }
}
