# Latencies by percentile, on the axis of HdrHistogram: 90, 99 and 99.9 % have equal distances.
#   entry[], caption, axis[2]   for latencies as x and as y
#   $percentiles   row, share, latency, low, high

eval measure_legend
left = 4.6 * em; right = 2.3 * em; bottom = 3.0 * em
top = legend_height + 1.9 * em + extra(caption, width)
height = top + 0.5 * width + bottom
eval terminal
eval axis[2]
set grid lc rgb grid lw 0.6 lt 1
set lmargin at screen left / width; set rmargin at screen 1 - right / width
set tmargin at screen 1 - top / height; set bmargin at screen bottom / height
nines(share) = -log10(1 - share)
set xrange [0:*]
set xtics ("50 %%" nines(0.5), "90 %%" 1, "99 %%" 2, "99.9 %%" 3, "99.99 %%" 4)
x_text = "percentile"; eval x_title
set label 1 wrapped(caption, width) at screen 0.5 * em / width, screen 1 - (legend_height + 0.9 * em) / height left
eval legend
plot for [i = 1:entry_count] $percentiles using ($1 == i ? nines($2) : NaN):(to_y($3)):(nines($2)):(nines($2)):(to_y($4)):(to_y($5)) \
         with xyerrorbars pt 7 ps no_mark lw 1 lc rgb colour(i), \
     for [i = 1:entry_count] $percentiles using ($1 == i ? nines($2) : NaN):(to_y($3)) with lines lw 1.4 lc rgb colour(i), \
     for [i = 1:entry_count] $percentiles using ($1 == i ? nines($2) : NaN):(to_y($3)) with points pt mark(i) ps 0.8 * size lc rgb colour(i)
