package io.capstan.sql.function;

import io.capstan.sql.error.SqlException;
import java.util.regex.Pattern;

/// Well-known functions and operators of PostgreSQL that Capstan lacks. They are refused as
/// unsupported, so that nobody looks for a spelling mistake.
final class UnsupportedFunctions {
    private static final Pattern NAMES =
            Pattern.compile(
                    String.join(
                            "|",
                            "xml(?!_is_|parse|serialize)\\w+|xpath\\w*",
                            "lo_(im|ex)port",
                            "to_ascii",
                            "\\w+_to_xml\\w*",
                            "txid_\\w+|pg_current_snapshot|pg_xact_\\w+",
                            "pg_\\w*(wal|replication|logical)(_\\w+)?",
                            "gin_clean_pending_list|brin_(de)?summarize_\\w+"));

    private UnsupportedFunctions() {}

    static void refuse(String what, String name) {

        if (NAMES.matcher(name).matches()) throw SqlException.unsupported(what + " " + name);
    }
}
