# Predictions against recordings of a real cluster: one panel for each measure, with a histogram of the simulated runs.
#   panels, caption[], values[]   values[]: a file with one simulated value per line
#   least[], median[], most[]     recorded

array entry[2] = ["predicted", "recorded: median and extremes"]; entry_count = 2
entry_colour(i) = i == 1 ? colours[6] : colours[2]
entry_mark(i) = i == 1 ? 5 : 13
eval measure_legend
left = 1.0 * em; right = 1.0 * em; above = 1.6 * em; below = 2.2 * em; panel = 6.0 * em
height = legend_height + panels * (above + panel + below)
eval terminal
eval legend
set border 1
set multiplot
unset ytics
bins = 50.0
do for [p = 1:panels] {
    ceiling = legend_height + (p - 1) * (above + panel + below) + above
    eval place_panel
    set xrange [*:*]; set yrange [*:*]
    runs = values[p]
    stats runs using 1 nooutput name "simulated"
    low = simulated_min < least[p] ? simulated_min : least[p]
    high = simulated_max > most[p] ? simulated_max : most[p]
    bin = (high - low) / bins
    set table $counts
    plot runs using (low + bin * (floor(($1 - low) / bin) + 0.5)):(1) smooth frequency
    unset table
    stats $counts using 2 nooutput name "counts"
    set xrange [low - bin:high + bin]
    set yrange [0:1.25 * counts_max]
    set boxwidth 0.9 * bin
    set style fill solid 1 noborder
    set label 1 caption[p] at screen left / width, screen from_top(ceiling - 0.8 * em) left
    set label 2 "" at median[p], 1.15 * counts_max point pt 13 ps 1.2 * size lc rgb colours[2]
    set arrow 1 from least[p], 1.15 * counts_max to most[p], 1.15 * counts_max nohead lw 1.5 lc rgb colours[2]
    set arrow 2 from median[p], 0 to median[p], 1.15 * counts_max nohead front lw 0.7 dt 2 lc rgb colours[2]
    plot $counts using 1:2 with boxes lc rgb colours[6]
    unset label; unset arrow
}
unset multiplot
