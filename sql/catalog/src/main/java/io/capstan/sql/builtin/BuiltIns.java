package io.capstan.sql.builtin;

import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.function.aggregate.Aggregates;
import io.capstan.sql.function.aggregate.WindowFunctions;
import io.capstan.sql.function.array.ArrayEditing;
import io.capstan.sql.function.array.ArrayFunctions;
import io.capstan.sql.function.array.GenerateSeries;
import io.capstan.sql.function.crypto.CryptoFunctions;
import io.capstan.sql.function.datetime.DateTimeFunctions;
import io.capstan.sql.function.datetime.DateTimeOperators;
import io.capstan.sql.function.datetime.ZonedTimeFunctions;
import io.capstan.sql.function.geometry.ShapeFunctions;
import io.capstan.sql.function.json.JsonAccess;
import io.capstan.sql.function.json.JsonConstruction;
import io.capstan.sql.function.json.JsonContainment;
import io.capstan.sql.function.json.JsonEditing;
import io.capstan.sql.function.json.JsonRecords;
import io.capstan.sql.function.jsonpath.PathFunctions;
import io.capstan.sql.function.math.FloatFunctions;
import io.capstan.sql.function.math.IntegerFunctions;
import io.capstan.sql.function.math.MoneyFunctions;
import io.capstan.sql.function.math.NumericFunctions;
import io.capstan.sql.function.network.NetworkFunctions;
import io.capstan.sql.function.pattern.PatternFunctions;
import io.capstan.sql.function.range.RangeFunctions;
import io.capstan.sql.function.template.TemplateFunctions;
import io.capstan.sql.function.text.BitFunctions;
import io.capstan.sql.function.text.ByteaFunctions;
import io.capstan.sql.function.text.FormatFunctions;
import io.capstan.sql.function.text.SearchFunctions;
import io.capstan.sql.function.text.TextFunctions;
import io.capstan.sql.function.text.UnicodeFunctions;
import io.capstan.sql.function.text.XmlFunctions;
import io.capstan.sql.search.function.TextSearchFunctions;

/// All functions and operators that need neither the catalog nor the session's state.
public final class BuiltIns {
    public static final FunctionCatalog CATALOG =
            OperatorFunctions.addedTo(FunctionCatalog.EMPTY.with(BuiltIns::register));

    private BuiltIns() {}

    private static void register(FunctionRegistry registry) {
        Comparisons.register(registry);
        GeneralFunctions.register(registry);
        EnumFunctions.register(registry);
        IntegerFunctions.register(registry);
        FloatFunctions.register(registry);
        NumericFunctions.register(registry);
        TextFunctions.register(registry);
        SearchFunctions.register(registry);
        FormatFunctions.register(registry);
        ByteaFunctions.register(registry);
        BitFunctions.register(registry);
        UnicodeFunctions.register(registry);
        XmlFunctions.register(registry);
        NetworkFunctions.register(registry);

        MoneyFunctions.register(registry);
        CryptoFunctions.register(registry);
        PatternFunctions.register(registry);
        DateTimeOperators.register(registry);
        DateTimeFunctions.register(registry);
        ZonedTimeFunctions.register(registry);
        TemplateFunctions.register(registry);
        JsonAccess.register(registry);
        PathFunctions.register(registry);
        JsonRecords.register(registry);
        JsonConstruction.register(registry);
        JsonContainment.register(registry);
        JsonEditing.register(registry);
        ArrayFunctions.register(registry);
        ArrayEditing.register(registry);
        TextSearchFunctions.register(registry);
        GenerateSeries.register(registry);
        // After JSON, whose named functions are aliases of all operators so far.
        RangeFunctions.register(registry);
        ShapeFunctions.register(registry);
        Aggregates.register(registry);
        WindowFunctions.register(registry);
        declareReplayable(registry);
    }

    /// Also for the overloads that sessions add.
    public static void declareReplayable(FunctionRegistry registry) {
        registry.replayable("= <> < <= > >= + - * / % & | # << >> || -> ->> #> #>> ?");
        registry.replayable("abs ceil ceiling floor mod sign");
        registry.replayable("length char_length octet_length lower upper substr substring");
        registry.replayable("left right btrim ltrim rtrim concat md5");
        registry.replayable("cardinality array_length array_append");
        registry.replayable("now transaction_timestamp statement_timestamp current_timestamp");
        registry.replayable("current_date localtime localtimestamp");
        registry.replayable("date_trunc date_part extract timezone");
        registry.replayable("count sum avg min max bool_and bool_or every");
        registry.replayable("array_agg string_agg json_agg jsonb_agg");
    }
}
