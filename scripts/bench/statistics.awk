# Functions for the tables of results. `values` are numbers between blanks.
function median(values,   sorted, n, i, j, held) {
    n = split(values, sorted, " ")
    for (i = 2; i <= n; i++)
        for (j = i; j > 1 && sorted[j] + 0 < sorted[j - 1] + 0; j--) {
            held = sorted[j]; sorted[j] = sorted[j - 1]; sorted[j - 1] = held
        }
    return n % 2 ? sorted[(n + 1) / 2] : (sorted[n / 2] + sorted[n / 2 + 1]) / 2
}

# The median of the ratios of equal rounds.
function ratio(values, bases,   value, base, rounds, round, ratios) {
    rounds = split(values, value, " ")
    split(bases, base, " ")
    for (round = 1; round <= rounds; round++) ratios = ratios " " value[round] / base[round]
    return median(ratios)
}

function spread(values,   all, n, i, least, most) {
    n = split(values, all, " ")
    least = most = all[1] + 0
    for (i = 2; i <= n; i++) {
        if (all[i] + 0 < least) least = all[i] + 0
        if (all[i] + 0 > most) most = all[i] + 0
    }
    return sprintf("%.0f to %.0f", least, most)
}

function thousands(number,   text, out) {
    text = sprintf("%.0f", number)
    out = ""
    while (length(text) > 3) {
        out = "," substr(text, length(text) - 2) out
        text = substr(text, 1, length(text) - 3)
    }
    return text out
}

function figure(values, form) {
    return values ~ /-/ ? "-" : sprintf(form, median(values))
}
