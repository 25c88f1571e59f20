# Draws the samples of soak.sh as SVG: a panel for each measure, with a line for each port or node.
BEGIN {
    panels = split("rate heap resident files space log", measures)
    split("steps per second;live heap without the row cache, MiB;resident memory, MiB;open files;data folder without the log, MiB;log, MiB", titles, ";")
    split("#0072b2 #d55e00 #009e73 #cc79a7 #e69f00", colours)
    left = 60; width = 760; height = 110; gap = 40
}
NR == 1 { first = $1 }
$2 == "event" { events[$1] = $3 }
NF == 4 && $2 != "failure" {
    if (!(($2, $3) in points)) names[$2, ++lines[$2]] = $3
    points[$2, $3] = points[$2, $3] " " $1 " " $4
    if ($4 > top[$2]) top[$2] = $4
    last = $1
}

function x(time) { return left + width * (time - first) / (last - first) }
function text(across, down, anchor, colour, words) {
    printf "<text x='%d' y='%d' text-anchor='%s' fill='%s'>%s</text>\n", across, down, anchor, colour, words
}
function panel(measure, title, base,    line, count, values, n, scale) {
    scale = 0.95 * height / (top[measure] ? top[measure] : 1)
    printf "<rect x='%d' y='%d' width='%d' height='%d' fill='none' stroke='#bbb'/>\n", left, base - height, width, height
    text(left + width, base - height - 6, "end", "black", title)
    text(left - 6, base, "end", "black", 0)
    text(left - 6, base - 0.95 * height + 4, "end", "black", int(top[measure]))
    for (line = 1; line <= lines[measure]; line++) {
        count = split(points[measure, names[measure, line]], values)
        printf "<polyline fill='none' stroke='%s' points='", colours[line]
        for (n = 1; n < count; n += 2) printf "%d,%d ", x(values[n]), base - scale * values[n + 1]
        print "'/>"
        text(left + width + 8, base - height + 16 * line, "start", colours[line], names[measure, line])
    }
}

END {
    bottom = panels * (height + gap)
    printf "<svg xmlns='http://www.w3.org/2000/svg' width='900' height='%d' font-family='sans-serif' font-size='12'>\n", bottom + 30
    print "<rect width='100%' height='100%' fill='white'/>"
    for (p = 1; p <= panels; p++) panel(measures[p], titles[p], p * (height + gap))
    for (time in events) {
        printf "<path d='M%d 22V%d' stroke='#777' stroke-dasharray='3'/>\n", x(time), bottom
        text(x(time), 16, "middle", "black", events[time])
    }
    for (minute = 0; first + 60 * minute <= last; minute += 1 + int((last - first) / 750))
        text(x(first + 60 * minute), bottom + 18, "middle", "black", minute " min")
    print "</svg>"
}
