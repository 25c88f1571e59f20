package io.capstan.checker.session;

import java.util.List;

/// A violation of a session guarantee by the history of one key.
///
/// @param summary the violation as a phrase after "the key": `breaks monotonic reads`
/// @param at the operation that shows the violation
/// @param explanation the explanation, beginning with the conclusion
/// @param rows the operations that prove it
record SessionViolation(String summary, int at, List<String> explanation, List<Integer> rows) {
    static String breaks(SessionGuarantee guarantee) {
        return "breaks " + guarantee.description();
    }
}
