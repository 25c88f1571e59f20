package io.capstan.server.admin;

import java.util.concurrent.CompletionStage;

/// Answers the requests to the admin port whose path is below [#PATH].
public interface ConsoleHandler {
    String PATH = "/console";

    static boolean serves(String path) {
        return path.equals(PATH) || path.startsWith(PATH + "/");
    }

    /// Called on the admin thread, so it must not wait.
    CompletionStage<AdminResponse> handle(AdminQuery request);
}
