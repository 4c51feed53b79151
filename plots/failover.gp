# The phases of each failover on a logarithmic axis: one row for each fault, and a mark where each phase ends.
#   row[], axis
#   $failovers   row, time of the fault, and the seconds from there until: detected elected first_confirm recovery

array entry[4] = ["detected", "elected", "first confirm", "in sync"]
entry_count = 4
eval measure_legend
eval measure_rows
left = names + 1.2 * em; right = 1.2 * em; bottom = 3.0 * em
top = legend_height + 0.2 * em
height = top + (1.6 * em + row_extra) * row_count + bottom
eval terminal
eval axis
set grid xtics lc rgb grid lw 0.6 lt 1
set border 1
set lmargin at screen left / width; set rmargin at screen 1 - right / width
set tmargin at screen 1 - top / height; set bmargin at screen bottom / height
set yrange [row_count + 0.5:0.5]
unset ytics
x_text = "time since the fault"; eval x_title
eval legend
do for [i = 1:row_count] { eval row_label }
plot for [c = 3:5] $failovers using (to_x(column(c))):1:(to_x(column(c + 1)) - to_x(column(c))):(0) with vectors nohead lw 2 lc rgb pale, \
     for [c = 3:6] $failovers using (to_x(column(c))):1 with points pt mark(c - 2) ps size lc rgb colour(c - 2)
