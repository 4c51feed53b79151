# One row for each variant and fault, with three lanes: the outages of publishing and of delivery, and the phases of the failover.
#   heading (the faults that all rows share), row[], remark[], length[] (two for each row), lane[], axis, x_text
#   entry[]      four phases, the fault, the outage
#   $failovers   row, time of the fault in the run and in the row, the seconds from there until: detected elected first_confirm recovery; a bit for each that is a lower bound
#   $bars        row, 0 (a strike), 1 (publishing) or 2 (delivery), 1 if the end is a lower bound, begin, end

# Colours and filled marks stand for variants in the other figures.
entry_colour(i) = i <= 5 ? "#000000" : "#9A9A9A"
entry_mark(i) = i <= 3 ? i : i == 4 ? 8 : 0
entry_dashes(i) = 1
entry_width(i) = i <= 4 ? 0 : i == 5 ? 0.7 : 4
legend_line = 0.2 * em
eval measure_legend
names = 0.0; do for [i = 1:3] { names = larger(names, smaller(wide(lane[i]), 0.3 * width)) }
right = 0.0; do for [i = 1:length_count] { right = larger(right, wide(length[i]) + 0.8 * em) }
left = names + 1.4 * em; room = width - left - 0.6 * em
line = 1.15 * em; do for [i = 1:3] { line = larger(line, 1.15 * em + extra(lane[i], names)) }
head = 0.0; foot = 0.0; do for [i = 1:row_count] { head = larger(head, 1.4 * em + extra(row[i], page)); foot = larger(foot, extra(remark[i], room)) }
group = head + 3 * line + 1.1 * em + foot
ceiling = legend_height + 0.3 * em + (heading eq "" ? 0 : 1.4 * em + extra(heading, page)); panel = group * row_count
height = ceiling + panel + x_title_height(x_text)
eval terminal
eval axis
set border 1
eval place_panel
set yrange [panel:0]
unset ytics
eval x_title
eval legend
set label wrapped(heading, page) at screen 0.3 * em / width, screen from_top(legend_height + 0.9 * em) left
at(r, k) = group * (r - 1) + head + (k - 0.5) * line + (k == 3) * 0.45 * em
do for [i = 1:row_count] {
    set arrow from screen 0.3 * em / width, first group * (i - 1) to screen 1 - 0.3 * em / width, first group * (i - 1) nohead lc rgb pale lw 0.5
    set label wrapped(row[i], page) at screen 0.3 * em / width, first group * (i - 1) + 0.8 * em left
    set label wrapped(remark[i], room) at graph 0, first at(i, 3) left offset screen 0.3 * em / width, 0 tc rgb frame
    do for [k = 1:3] {
        set label wrapped(lane[k], names) at graph 0, first at(i, k) - 0.5 * extra(lane[k], names) right offset screen -0.4 * em / width, 0 tc rgb frame
        if (k < 3 || remark[i] eq "") { set arrow from graph 0, first at(i, k) to graph 1, first at(i, k) nohead lc rgb grid lw 0.6 back }
        if (k < 3) { set label length[2 * i - 2 + k] at screen 1 - 0.3 * em / width, first at(i, k) right }
    }
}
phase(r, k) = at(r, 3) + (k - 2.5) * 0.5 * em # phases that end at the same time stay apart
plot $bars using ($2 > 0 ? to_x($4) : NaN):(at($1, $2)):(to_x($4)):(to_x(larger($5, $4 + 0.004 * (high_x - low_x)))):(at($1, $2) - 0.33 * em):(at($1, $2) + 0.33 * em) \
         with boxxyerror fs solid noborder fc rgb entry_colour(6), \
     $bars using ($2 == 0 ? to_x($4) : NaN):(at($1, 0.5)):(0):(2 * line) with vectors nohead lw 0.7 lc rgb entry_colour(5), \
     $bars using ($3 > 0 ? to_x($5) : NaN):(at($1, $2)):(reach_x(1)):(0) with @bound lc rgb frame, \
     for [k = 1:4] $failovers using (valid(3) && (int($8) >> (k - 1)) & 1 ? to_x($3 + column(k + 3)) : NaN):(phase($1, k)):(reach_x(1)):(0) with @bound lc rgb entry_colour(k), \
     for [k = 1:4] $failovers using (to_x($3 + column(k + 3))):(phase($1, k)) with points pt entry_mark(k) ps 0.8 * size lc rgb entry_colour(k)
