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
                            "\\w*to_ts(vector|query)|ts_\\w+|setweight",
                            "jsonb?_object|jsonb_set_lax",
                            "xml\\w+|xpath\\w*",
                            "lo_\\w+",
                            "json_strip_nulls|regexp_instr|to_number",
                            "timeofday|setseed|normalize|is_normalized|unistr|to_ascii|convert",
                            "parse_ident|a?(sin|cos|tan|cot)d|atan2d|a(sin|cos|tan)h"));

    /// Missing overloads of names that exist, as an error message spells the call.
    private static final Pattern CALLS =
            Pattern.compile(
                    String.join(
                            "|",
                            "(string_agg|[blr]trim|overlay)\\(bytea.*|bytea !?~~ (bytea|unknown)",
                            "(row|array)_to_json\\(.*, boolean\\)|(gcd|lcm)\\(.*numeric.*",
                            "array_fill\\(.*,.*,.*|width_bucket\\(.*]\\)"));

    private UnsupportedFunctions() {}

    static void refuse(String what, String name, String call) {
        if (CALLS.matcher(call).matches()) throw SqlException.unsupported(what + " " + call);
        if (NAMES.matcher(name).matches()) throw SqlException.unsupported(what + " " + name);
    }
}
