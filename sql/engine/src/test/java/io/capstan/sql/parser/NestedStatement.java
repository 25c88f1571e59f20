package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A way to make a statement deep: `head open... core close...`. A `#` becomes the level's number.
public record NestedStatement(String head, String open, String core, String close) {
    public static final List<NestedStatement> ALL =
            Stream.of(
                            "select |(|1|)",
                            "select |not |true|",
                            "select |~ |1|",
                            "select |abs(|1|)",
                            "select |coalesce(|1|)",
                            "select |trim(|'a'|)",
                            "select |case when true then |1| end",
                            "select array|[|1|]",
                            "select |true in (|true|)",
                            "select |sum(1) over (order by |1|)",
                            "select ||random()| + 1",
                            "select ||1|::text::int",
                            "select ||1| is null",
                            "select ||('[]'::jsonb)|[0]",
                            "select |(select |1|)",
                            "select |exists (select |1|)",
                            "|(|select 1|)",
                            "||select 1| union select #",
                            "||select 1| intersect select 1",
                            "|select * from (|select 1|) t",
                            "|with w as (|select 1|) table w",
                            "with |w# as (select 1), |w as (select 1) table w|",
                            "select 1 from |(|abs(1) a cross join abs(1) b|)",
                            "select 1 from ||abs(1)|, abs(1) t#",
                            "select 1 from ||abs(1)| left join abs(1) t# on true",
                            "select 1 from |abs(1) t# join |abs(1)| on true")
                    .map(shape -> shape.split("\\|", -1))
                    .map(parts -> new NestedStatement(parts[0], parts[1], parts[2], parts[3]))
                    .toList();

    public String withLevels(int levels) {
        return head + repeat(open, levels) + core + repeat(close, levels);
    }

    /// The deepest statement of this shape that the parser accepts.
    public String atTheLimit() {
        int levels = 0;
        for (int step = Integer.highestOneBit(Parser.MAX_DEPTH); step > 0; step /= 2) {
            if (parses(levels + step)) {
                levels += step;
            }
        }
        return withLevels(levels);
    }

    boolean parses(int levels) {
        try {
            return !Parser.parse(withLevels(levels)).isEmpty();
        } catch (SqlException _) {
            return false;
        }
    }

    private static String repeat(String part, int times) {
        return IntStream.range(0, times)
                .mapToObj(i -> part.replace("#", Integer.toString(i)))
                .collect(Collectors.joining());
    }
}
