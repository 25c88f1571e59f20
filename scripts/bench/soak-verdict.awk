# Judges the samples of soak.sh, with statistics.awk. The fault lasts from the kill until a minute after the restart.
# A measure levels off if it is at most a tenth higher in the last quarter of the run than in the third, on every node. That
# compares the means, but the heap's lowest values, which have no garbage. The log grows and shrinks in long waves, so the
# peaks of both halves are compared, once it has its usual eight segments.
BEGIN { usual_log_mib = 512 }
$2 == "sustained" { sustained += $4 }
$2 == "begin" { began = $1 }
$2 == "event" && $3 == "kill" { killed = $1 }
$2 == "restarted" { healed = $1 + 60 }
{ faulty = killed && (!healed || $1 <= healed) }
$2 == "failure" && !faulty { failures++ }
$2 == "failovers" {
    if (!faulty && $4 > seen[$3]) failovers += $4 - seen[$3]
    seen[$3] = $4
}
$2 == "rate" {
    minute = int((taken[$3]++) / 6)
    rates[minute] += $4 / 6
    if (faulty) disturbed[minute]
}
began && $2 == "log" {
    half = $1 - began < seconds / 2 ? 1 : 2
    if ($4 > peak[half]) peak[half] = $4
}
began && $2 ~ /^(heap|files|space)$/ {
    quarter = 1 + int(4 * ($1 - began) / seconds)
    sum[$2, $3, quarter] += $4
    if (!count[$2, $3, quarter]++ || $4 < lowest[$2, $3, quarter]) lowest[$2, $3, quarter] = $4
}

function value(measure, node, quarter) {
    return measure == "heap" ? lowest[measure, node, quarter] : sum[measure, node, quarter] / count[measure, node, quarter]
}
function level(measure, title,    n, before, after, row) {
    for (n = 1; n <= 3; n++) {
        before = value(measure, "n" n, 3)
        after = value(measure, "n" n, 4)
        row = row sprintf("%s%d to %d", n > 1 ? "; " : "", before, after)
        if (after > 1.1 * before) problems = problems "n" n " still grows: " title "\n"
    }
    printf "| %s, from the third quarter to the last | %s |\n", title, row
}

END {
    worst = -1
    for (minute in rates) {
        if (minute in disturbed) continue
        calm = calm " " rates[minute]
        if (worst < 0 || rates[minute] < worst) worst = rates[minute]
    }
    print "| measure | value |\n| --- | --- |"
    if (sustained) printf "| steps per second in the trial, without pauses | %d |\n", sustained
    printf "| steps per second, in the median minute | %d |\n", median(calm)
    printf "| the worst minute without a fault, as a share of that | %.2f |\n", worst / median(calm)
    printf "| failed requests without a fault | %d |\n| leaders lost without a fault | %d |\n", failures, failovers
    level("heap", "MiB of heap")
    level("files", "open files")
    level("space", "MiB on disk without the log")
    printf "| MiB of the largest log, from the first half to the second | %d to %d |\n", peak[1], peak[2]
    if (peak[2] > 1.1 * peak[1] && peak[2] > 1.1 * usual_log_mib) problems = problems "a log still grows\n"
    if (failovers) problems = problems "leaders were lost without a fault\n"
    printf "%s", problems
    exit problems != ""
}
