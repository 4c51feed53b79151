# Predicted beside measured: one panel for each measure, one row for each queue and variant.
#   row[]      their names, for all panels; last[] has the last row of each panel
#   axis[], caption[], entry[]
#   $pairs     panel row, the predicted and the measured median with their ranges, and 1 if they agree

eval measure_rows
line = 1.8 * em + row_extra
eval measure_captions
left = names + 1.0 * em; right = wide("agrees") + 1.0 * em; above = 1.9 * em + caption_extra; below = 1.6 * em
eval measure_legend
height = legend_height + caption_count * (above + below) + line * row_count
eval terminal
set grid xtics lc rgb grid lw 0.6 lt 1
set border 1
set multiplot
unset ytics
eval legend
do for [p = 1:caption_count] {
    before = p > 1 ? last[p - 1] : 0
    ceiling = legend_height + p * above + (p - 1) * below + before * line
    panel = (last[p] - before) * line
    eval place_panel
    set yrange [last[p] + 0.5:before + 0.5]
    eval axis[p]
    eval caption_label
    do for [i = before + 1:last[p]] {
        agrees = word($pairs[i], 9) + 0
        eval row_label
        set label (agrees ? "agrees" : "differs") at graph 1, first i left offset screen 0.6 * em / width, 0 tc rgb (agrees ? colours[8] : "black")
    }
    plot for [s = 1:2] $pairs using ($1 == p ? to_x(column(3 * s)) : NaN):($2 + 0.36 * (s - 1.5)):(to_x(column(3 * s + 1))):(to_x(column(3 * s + 2))) \
         with xerrorbars pt mark(s) ps 0.8 * size lw 1.3 lc rgb colour(s)
    unset label
}
unset multiplot
