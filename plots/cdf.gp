# The distribution function of latencies.
#   entry[], axis, x_text, caption[1]
#   $marks         row, share, latency, low, high, size
#   $curves        row, share, latency, solid (0: a range without any latency)
#   $ranges        row, last share, first and largest known latency, 1 if messages lie beyond it; ranged: there are some

legend_line = ranged * 2.2 * em
eval measure_legend
eval measure_captions
left = larger(wide("100") + 1.2 * em, ranged * (wide("range") + 0.6 * em)); right = 1.6 * em
ceiling = legend_height + 1.9 * em + caption_extra; curves_high = smaller(0.45 * width, 20 * em)
# Tails cover each other near 100 %, so the range of each curve has a line of its own above them.
panel = curves_high + ranged * (0.8 * entry_count + 0.7) * em
range_y(i) = 105 + (entry_count - i + 1.1) * 0.8 * em * 105 / curves_high
height = ceiling + panel + x_title_height(x_text)
eval terminal
eval axis
set grid lc rgb grid lw 0.6 lt 1
eval place_panel
set yrange [0:105 * panel / curves_high]
set ytics 0, 25, 100
if (ranged) { set label 2 "range" at screen (left - 0.4 * em) / width, first range_y(0.5 * (entry_count + 1)) right tc rgb frame }
if (ranged) { # the axis of the shares ends at 100, and a rule divides the ranges from it
    set border 1
    set arrow 1 from graph 0, first 0 to graph 0, first 100 nohead lc rgb frame lw 0.7
    set arrow 2 from screen 0.3 * em / width, first range_y(entry_count + 0.8) to graph 1, first range_y(entry_count + 0.8) nohead lc rgb frame lw 0.5
}
eval x_title
p = 1; eval caption_label
eval legend
plot for [i = 1:entry_count] $ranges using ($1 == i && $5 == 0 ? to_x($4) : NaN):(100 * $2):(0):(range_y(i) - 100 * $2) with vectors nohead lw 0.5 lc rgb pale, \
     for [i = 1:entry_count] $ranges using ($1 == i ? ($3 > 0 ? to_x($3) : low_x) : NaN):(range_y(i)):(to_x($4) - ($3 > 0 ? to_x($3) : low_x)):(0) \
         with vectors nohead lw 1.3 dt curve_dashes(i, 1) lc rgb colour(i), \
     for [i = 1:entry_count] $ranges using ($1 == i && $5 == 1 ? to_x($4) : NaN):(range_y(i)):(smaller(reach_x(1), 0.995 * (high_x - to_x($4)))):(0) with @bound lc rgb colour(i), \
     for [i = 1:entry_count] $ranges using ($1 == i ? to_x($4) : NaN):(range_y(i)) with points pt mark(i) ps 0.75 * size lc rgb colour(i), \
     for [solid = 0:1] for [i = 1:entry_count] $curves using ($1 == i && $4 == solid ? to_x($3) : NaN):(100 * $2) \
         with lines lw 0.7 + 0.6 * solid dt curve_dashes(i, solid) lc rgb colour(i), \
     for [i = 1:entry_count] $marks using ($1 == i && valid(4) ? to_x($3) : NaN):(100 * $2):(to_x(low(3))):(to_x(high(3))) with xerrorbars pt 7 ps no_mark lw 0.7 lc rgb colour(i), \
     for [i = 1:entry_count] $marks using ($1 == i && opens(3, 1) ? to_x($3) : NaN):(100 * $2):(reach_x(1)):(0) with @bound lc rgb colour(i), \
     for [i = 1:entry_count] $marks using ($1 == i ? to_x($3) : NaN):(100 * $2):(0.75 * size * $6) with points pt mark(i) ps variable lc rgb colour(i)
