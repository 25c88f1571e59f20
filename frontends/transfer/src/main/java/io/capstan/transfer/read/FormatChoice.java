package io.capstan.transfer.read;

import io.capstan.transfer.row.RowFormat;
import java.util.regex.Pattern;

/// Tells the format of an input from its first line that is not blank.
///
/// | first line | format |
/// | --- | --- |
/// | `k,v` | CSV |
/// | `k<TAB>a,b` | tab: no writer of CSV leaves a tab in a key without quotes |
/// | `k,"a<TAB>b"`, `k,a<TAB>b`, `"a<TAB>b",v` | refused: a row of both |
final class FormatChoice {
    private static final String OPENED = "\"(?:[^\"]++|\"\")*+";
    private static final String KEY = "(?:" + OPENED + "\"|[^\t,]+)";

    /// A quoted field may go on in the next line. Without quotes only a comma counts, because keys
    /// often contain the other separators.
    private static final Pattern CSV_ROW =
            Pattern.compile(
                    String.join(
                            "|",
                            OPENED,
                            KEY + "[,;|]" + OPENED + "\"?",
                            OPENED + "\"[;|].*",
                            KEY + ",[^,]*"),
                    Pattern.DOTALL);

    private FormatChoice() {}

    static RowFormat of(String beginning, ReadSettings settings) {
        String first = beginning.strip().lines().findFirst().orElse("");
        if (first.startsWith("{") || first.matches("\\[\\s*(\\{.*)?")) return RowFormat.JSON;
        if (first.indexOf('\t') < 0) return RowFormat.CSV;
        // With --key, the line must name that column, so a wrong choice cannot pass.
        if (settings.key().isPresent() || !fitsTwo(first)) return RowFormat.TAB;
        if (settings.separator().isPresent())
            return settings.separator().get() == '\t' ? RowFormat.TAB : RowFormat.CSV;
        throw new MalformedRow(
                1,
                "the first row may be CSV with a tab in a field, or KEY<TAB>VALUE; say which with --format csv or --format tab");
    }

    static boolean fitsTwo(String line) {
        return line.indexOf('\t') >= 0 && CSV_ROW.matcher(line).matches();
    }
}
