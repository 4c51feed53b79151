# Faults and outages over time. Each variant has three lanes: its faults, and the outages of publishing and delivery. An outage has the
# colour of its proved cause, or is black.
#   row[], entry[] (causes), unproved (the entry of the outages without a proof), lane[], head (above the shares), share[], axis, x_text, time_max
#   $bars   lane (from 0) cause begin end, and 1 if the outage was cut short

entry_colour(i) = i == unproved ? "#000000" : colour(i)
eval measure_legend
names = 0.0; do for [i = 1:3] { names = larger(names, smaller(wide(lane[i]), 0.3 * width)) }
shares = wide(head)
do for [i = 1:share_count] { shares = larger(shares, wide(share[i])) }
left = names + 1.0 * em; right = shares + 1.0 * em
row_extra = 0.0; do for [i = 1:row_count] { row_extra = larger(row_extra, extra(row[i], page - left)) }
line = 1.25 * em; do for [i = 1:3] { line = larger(line, 1.25 * em + extra(lane[i], names)) }
group = 4.6 * line + row_extra
ceiling = legend_height + 0.2 * em; panel = group * row_count
height = ceiling + panel + x_title_height(x_text)
eval terminal
eval axis
set grid xtics lc rgb grid lw 0.6 lt 1
set border 1
eval place_panel
set yrange [panel:0]
unset ytics
eval x_title
eval legend
at(n) = row_extra + group * (int(n) / 3) + line * (1.75 + int(n) % 3)
do for [i = 1:row_count] {
    set label 10 + i wrapped(row[i], page - left) at graph 0, first group * (i - 1) + 0.55 * line left front
    if (i == 1) { set label 700 + i head at graph 1, first at(3 * i - 3) left offset screen 0.6 * em / width, 0 }
    do for [k = 0:2] {
        n = 3 * (i - 1) + k
        set label 100 + n wrapped(lane[k + 1], names) at graph 0, first at(n) - 0.5 * extra(lane[k + 1], names) right offset screen -0.6 * em / width, 0
        set label 400 + n share[n + 1] at graph 1, first at(n) left offset screen 0.6 * em / width, 0
    }
}
shift(n, i) = int(n) % 3 == 0 && entry_count > 2 ? ((int(i) + 1) % 3 - 1) * 0.35 * em : 0 # of faults at the same time
thick(n) = int(n) % 3 == 0 ? 0.16 * em : 0.42 * em
least = 0.004 * time_max # so that short outages are visible
end(from, to) = to - from < least ? from + least : to
set style fill solid noborder
plot for [i = 1:entry_count] $bars using ($2 == i ? to_x(($3 + $4) / 2) : NaN):(at($1)):(to_x($3)):(to_x(end($3, $4))):(at($1) + shift($1, i) - thick($1)):(at($1) + shift($1, i) + thick($1)) \
         with boxxyerror fs transparent solid 0.5 noborder fc rgb entry_colour(i), \
     for [i = 1:entry_count] $bars using ($2 == i ? to_x($3) : NaN):(at($1) + shift($1, i)) with points pt mark(i) ps 0.8 * size lc rgb entry_colour(i), \
     $bars using ($5 > 0 ? to_x($4) : NaN):(at($1)):(reach_x(1)):(0) with @bound lc rgb "black"
