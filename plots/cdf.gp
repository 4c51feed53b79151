# The distribution function of latencies.
#   entry[], cover[] (above 0: later curves lie on this one), axis[1], x_text, y_text
#   $marks         row, share, latency, low, high: the percentiles of a variant without a curve
#   $curves        row, share, latency, solid (0: a lower bound); curved: there are some

legend_line = curved * 2.4 * em
entry_mark(i) = (sum [k = 1:|$marks|] (int(word($marks[k], 1)) == i)) > 0 ? open_mark(i) : 0
entry_width(i) = 1.3 + 2.2 * cover[i]
entry_dashes(i) = cover[i] > 0 ? 1 : dashes(i)
own_dashes(i, solid) = solid ? entry_dashes(i) : curve_dashes(i, 0)
eval measure_legend
ceiling = legend_height + 0.7 * em; panel = smaller(0.5 * width, 20 * em)
left = y_title_width(y_text) + wide("100") + 0.6 * em; right = 1.2 * em
height = ceiling + panel + x_title_height(x_text)
eval terminal
eval axis[1]
set grid lc rgb grid lw 0.6 lt 1
eval place_panel
set yrange [0:104]
set ytics 0, 25, 100
eval x_title
eval y_title
eval legend
plot for [solid = 0:1] for [i = 1:entry_count] $curves using ($1 == i && $4 == solid ? to_x($3) : NaN):(100 * $2) \
         with lines lw entry_width(i) + 0.6 * !solid dt own_dashes(i, solid) lc rgb colour(i), \
     for [i = 1:entry_count] $marks using ($1 == i && valid(4) ? to_x($3) : NaN):(100 * $2):(to_x(low(3))):(to_x(high(3))) with xerrorbars pt 7 ps no_mark lw 0.7 lc rgb colour(i), \
     for [i = 1:entry_count] $marks using ($1 == i && opens(3, 1) ? to_x($3) : NaN):(100 * $2):(reach_x(1)):(0) with @bound lc rgb colour(i), \
     for [i = 1:entry_count] $marks using ($1 == i ? to_x($3) : NaN):(100 * $2) with points pt open_mark(i) ps 0.7 * size lw 0.9 lc rgb colour(i)
