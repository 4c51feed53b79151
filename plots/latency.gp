# Latencies by percentile, on the axis of HdrHistogram: 90, 99 and 99.9 % have equal distances.
#   entry[], x_text, panels (1 or 2), axis[], caption[]
#   $marks, $curves, share_max   as for cdf.gp; those of the second panel end in 2

legend_line = curved * 1.8 * em
eval measure_legend
eval measure_captions
above = 2.1 * em + caption_extra; panel = smaller(0.55 * width, 20 * em) * (panels > 1 ? 0.7 : 1)
left = y_ticks + 1.2 * em; right = 1.6 * em
height = legend_height + panels * (above + panel) + limits_high(1, panels) + x_title_height(x_text)
eval terminal
set grid lc rgb grid lw 0.6 lt 1
nines(share) = -log10(larger(1 - share, 1e-6))
low_x = 0.0; high_x = nines(panels > 1 ? larger(share_max, share_max2) : share_max) + 0.1
set xrange [low_x:high_x]
set multiplot
eval x_title
eval legend
do for [p = 1:panels] {
    ceiling = legend_height + p * above + (p - 1) * panel + limits_high(1, p)
    eval place_panel
    eval axis[p]
    eval caption_label
    eval y_limits
    x_named = p == panels; taken_low = 1e9; taken_high = -1e9
    set xtics (tick_x("50", 0.301) 0.301, tick_x("90", 1) 1, tick_x("99", 2) 2, tick_x("99.9", 3) 3, tick_x("99.99", 4) 4)
    curves = p == 1 ? "$curves" : "$curves2"; spots = p == 1 ? "$marks" : "$marks2"
    plot for [solid = 0:1] for [i = 1:entry_count] curves using ($1 == i && $4 == solid ? nines($2) : NaN):(to_y($3)) \
             with lines lw 1.9 - 0.6 * solid dt curve_dashes(i, solid) lc rgb colour(i), \
         for [i = 1:entry_count] spots using ($1 == i && valid(4) ? nines($2) : NaN):(to_y($3)):(nines($2)):(nines($2)):(to_y(low(3))):(to_y(high(3))) with xyerrorbars pt 7 ps no_mark lw 0.7 lc rgb colour(i), \
         for [i = 1:entry_count] spots using ($1 == i && opens(3, 1) ? nines($2) : NaN):(to_y($3)):(0):(reach_y(1)) with @bound lc rgb colour(i), \
         for [i = 1:entry_count] spots using ($1 == i ? nines($2) : NaN):(to_y($3)):(0.75 * size * $6) with points pt mark(i) ps variable lc rgb colour(i)
    unset label; unset arrow
}
unset multiplot
