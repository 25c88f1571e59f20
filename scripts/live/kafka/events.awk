# Judges what the clients of kafka-clients.sh have printed. With goal=complete it asks only whether all has been read.
#   acknowledged TOPIC NUMBER                  the number is written, or its transaction committed
#   aborted TOPIC NUMBER
#   read TOPIC NUMBER PARTITION[/KEY] OFFSET   a group can read an offset again after a rebalance
#   wrong TEXT...                              a client's own finding
#   done                                       nothing more is written
function wrong(text) { if (++faults <= 10) print text }

$1 == "acknowledged" { acknowledged[$2 " " $3]; written[$2]++ }
$1 == "aborted" { aborted[$2 " " $3]; withdrawn[$2]++ }
$1 == "wrong" { wrong($0) }
$1 == "done" { done = 1 }
$1 == "read" {
    record = $2 " " $3; partition = $2 " " $4; place = $4 "@" $5
    if (record in places) {
        if (places[record] != place) wrong(record " is repeated: " places[record] " and " place)
        next
    }
    places[record] = place
    if (partition in last && ($3 < last[partition] || $5 <= last_offset[partition])) wrong(record " at " place " follows " last[partition])
    last[partition] = $3; last_offset[partition] = $5
}

END {
    if (goal == "complete") faults = 0
    if (!done) wrong("the client still writes")
    for (record in acknowledged) if (!(record in places)) wrong(record " is lost")
    if (goal == "complete") exit (faults > 0)
    for (record in aborted) if (record in places) wrong(record " was aborted, and is read")
    for (topic in written) print topic ": " written[topic] " acknowledged, " withdrawn[topic] + 0 " aborted"
    exit (faults > 0)
}
