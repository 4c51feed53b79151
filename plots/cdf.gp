# The distribution function of latencies.
#   entry[], axis, x_text, caption[1]
#   $marks         row, share, latency, low, high, size
#   $curves        row, share, latency, solid (0: a range without any latency)

eval measure_legend
eval measure_captions
left = wide("100") + 1.2 * em; right = 1.6 * em
ceiling = legend_height + 1.9 * em + caption_extra; panel = smaller(0.45 * width, 20 * em)
height = ceiling + panel + x_title_height(x_text)
eval terminal
eval axis
set grid lc rgb grid lw 0.6 lt 1
eval place_panel
set yrange [0:105]
set ytics 0, 25
eval x_title
p = 1; eval caption_label
eval legend
plot for [solid = 0:1] for [i = 1:entry_count] $curves using ($1 == i && $4 == solid ? to_x($3) : NaN):(100 * $2) \
         with lines lw 0.7 + 0.6 * solid dt 3 - 2 * solid lc rgb colour(i), \
     for [i = 1:entry_count] $marks using ($1 == i && valid(4) ? to_x($3) : NaN):(100 * $2):(to_x(low(3))):(to_x(high(3))) with xerrorbars pt 7 ps no_mark lw 0.7 lc rgb colour(i), \
     for [i = 1:entry_count] $marks using ($1 == i && opens(3, 1) ? to_x($3) : NaN):(100 * $2):(reach_x(1)):(0) with @bound lc rgb colour(i), \
     for [i = 1:entry_count] $marks using ($1 == i ? to_x($3) : NaN):(100 * $2):(0.75 * size * $6) with points pt mark(i) ps variable lc rgb colour(i)
