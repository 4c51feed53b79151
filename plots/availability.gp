# Faults and outages over time. Each variant has three lanes: its faults, and the outages of publishing and delivery. An outage has the
# colour of its proved cause, or is grey.
#   row[], cause[], share[], axis, time_max
#   $bars   lane (from 0) cause begin end

entry_count = cause_count
array entry[cause_count > 0 ? cause_count : 1]
do for [i = 1:cause_count] { entry[i] = cause[i] }
entry_colour(i) = cause_count > 0 && cause[i] eq "cause not proved" ? "#555555" : colour(i)
eval measure_legend
array lanes[3] = ["faults", "publishing", "delivery"]
names = wide("publishing")
shares = wide("in time"); do for [i = 1:share_count] { shares = wide(share[i]) > shares ? wide(share[i]) : shares }
left = names + 1.2 * em; right = shares + 1.0 * em; bottom = 3.0 * em
row_extra = 0.0; do for [i = 1:row_count] { row_extra = larger(row_extra, extra(row[i], width - left)) }
line = 1.25 * em; group = 4.4 * line + row_extra
top = legend_height + 0.2 * em
height = top + group * row_count + bottom
eval terminal
eval axis
set grid xtics lc rgb grid lw 0.6 lt 1
set border 1
set lmargin at screen left / width; set rmargin at screen 1 - right / width
set tmargin at screen 1 - top / height; set bmargin at screen bottom / height
set yrange [group * row_count:0]
unset ytics
x_text = "time (s)"; eval x_title
eval legend
at(lane) = row_extra + group * (int(lane) / 3) + line * (1.5 + int(lane) % 3)
do for [i = 1:row_count] {
    set label 10 + i wrapped(row[i], width - left) noenhanced at graph 0, first group * (i - 1) + 0.65 * line left
    do for [k = 0:2] {
        lane = 3 * (i - 1) + k
        set label 100 + lane lanes[k + 1] at graph 0, first at(lane) right offset char -0.8, 0
        set label 400 + lane share[lane + 1] at graph 1, first at(lane) left offset char 0.6, 0
    }
}
set label 9 "in time" at graph 1, first at(0) left offset char 0.6, 0
shift(lane, i) = int(lane) % 3 == 0 ? ((int(i) + 1) % 3 - 1) * 0.28 * line : 0 # of faults at the same time
thick(lane) = int(lane) % 3 == 0 ? 0.12 * line : 0.34 * line
least = 0.004 * time_max # so that short outages are visible
end(from, to) = to - from < least ? from + least : to
set style fill solid noborder
plot for [i = 1:cause_count] $bars using ($2 == i ? to_x(($3 + $4) / 2) : NaN):(at($1)):(to_x($3)):(to_x(end($3, $4))):(at($1) + shift($1, i) - thick($1)):(at($1) + shift($1, i) + thick($1)) \
         with boxxyerror fs transparent solid 0.5 noborder fc rgb entry_colour(i), \
     for [i = 1:cause_count] $bars using ($2 == i ? to_x($3) : NaN):(at($1) + shift($1, i)) with points pt mark(i) ps 0.8 * size lc rgb entry_colour(i)
