# The summary table of publish.sh to a bar chart in SVG. The scale is logarithmic, so half and twice the speed have equal bars.
BEGIN { FS = " *[|] *"; least = 0.5; most = 2 }

NR > 2 {
    label[++rows] = $2 " (" $3 ")"
    share[rows] = $4
    while (least > $4 && least > 0.01) least /= 2
    while (most < $4) most *= 2
}

function x(value) {
    return 390 + 380 * log((value < least ? least : value) / least) / log(most / least)
}

function text(left, top, anchor, words) {
    printf "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\">%s</text>\n", left, top, anchor, words
}

END {
    bottom = 40 + 24 * rows
    printf "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 800 %d\" font-family=\"sans-serif\" font-size=\"13\">\n", bottom + 28
    print "<rect width=\"100%\" height=\"100%\" fill=\"white\"/>"
    text(400, 22, "middle", "Capstan's speed, where the other system has 1 (logarithmic scale)")
    for (tick = least; tick <= most; tick *= 2) {
        printf "<path d=\"M%d 36V%d\" stroke=\"%s\"/>\n", x(tick), bottom, (tick == 1 ? "black" : "#ddd")
        text(x(tick), bottom + 16, "middle", (tick < 1 ? "1/" 1 / tick : tick))
    }
    for (row = 1; row <= rows; row++) {
        y = 28 + 24 * row
        text(330, y + 4, "end", label[row])
        text(376, y + 4, "end", share[row])
        printf "<path d=\"M%d %dH%d\" stroke-width=\"14\" stroke=\"%s\"/>\n", x(1), y, x(share[row]), (share[row] < 1 ? "#d95f02" : "#1f78b4")
    }
    print "</svg>"
}
