# The distribution function of latencies, from 10 % on, because results have no lower percentiles.
#   entry[], caption, axis[2]   for latencies as x and as y
#   $percentiles   row, share, latency, low, high

eval measure_legend
left = 4.0 * em; right = 1.6 * em; bottom = 3.0 * em + extra(caption, width)
top = legend_height + 1.9 * em
height = top + 0.45 * width + bottom
eval terminal
eval axis[1]
set grid lc rgb grid lw 0.6 lt 1
set lmargin at screen left / width; set rmargin at screen 1 - right / width
set tmargin at screen 1 - top / height; set bmargin at screen bottom / height
set yrange [0:102]
set ytics 0, 25
x_text = caption; eval x_title
set label 1 "share of requests (%)" at screen 0.5 * em / width, screen 1 - (top - 1.0 * em) / height left
eval legend
plot for [i = 1:entry_count] $percentiles using ($1 == i ? to_x($3) : NaN):(100 * $2):(to_x($4)):(to_x($5)) with xerrorbars pt 7 ps no_mark lw 1 lc rgb colour(i), \
     for [i = 1:entry_count] $percentiles using ($1 == i ? to_x($3) : NaN):(100 * $2) with lines lw 1.4 lc rgb colour(i), \
     for [i = 1:entry_count] $percentiles using ($1 == i ? to_x($3) : NaN):(100 * $2) with points pt mark(i) ps 0.8 * size lc rgb colour(i)
