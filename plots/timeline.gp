# A run over time, with one column for each variant: lanes of marks, rates, confirm latency and waiting messages. Each fault is a named bar.
#   left, right, gap, labels[] (of the vertical axes), x_text, columns, span (width of one), names[], time_max, time_step, window, rate_max, latency_min, latency_max, queue_max, rate_step, queue_step
#   name_lines (of faults), lane[], lane_kind[] (0 lost ... 5 elections), load_end[], delivered_name
#   $rows    one data set per column: time offered confirmed p50 p99 waiting
#   $deliveries  one data set per column: time and rate at the corners of an area
#   $marks   one data set per column: lane begin end
#   $notes   one data set per column: lane "text" begin end
#   $peaks   one data set per column: time and rate of each window above rate_max; rates_cut: there are some
#   $faults  one data set per column: "name" begin end line (-1: none), and the end of the shade that begins here

offered = "#999999"; confirmed = colours[1]; tail = colours[4]; waiting = "#007A5A"; shade = "#C8E69F00"; edge = "#B07800"; delivered = "#86BFE6"
array lane_colours[6] = ["#B02000", "#B02000", colours[2], "#444444", "#444444", colours[1]]
array lane_marks[6] = [2, 1, 10, 0, 0, 13] # 0: a bar
lane_colour(i) = lane_colours[lane_kind[i] + 1]
lane_mark(i) = lane_marks[lane_kind[i] + 1]
width = left + span * columns + gap * (columns - 1) + right; page = width - 0.6 * em
high = 6.0 * em; between = 2.3 * em; lane_room = left - 0.8 * em
pitch = 1.45 * em; do for [i = 1:lane_count] { pitch = larger(pitch, 1.45 * em + extra(lane[i], lane_room)) }
names_high = name_lines > 0 ? (1.8 * name_lines + 0.2) * em : 0
lanes_high = names_high + pitch * lane_count
lane_y(i) = names_high + (i - 0.5) * pitch
name_room = span + 0.6 * gap
name_extra = 0.0; do for [c = 1:columns] { name_extra = larger(name_extra, extra(names[c], name_room)) }
head = (columns > 1 ? 1.6 * em + name_extra : 0) + 1.9 * em
above = lanes_high > 0 ? lanes_high + between : 0
height = head + above + 3 * high + 2 * between + x_title_height(x_text)
half_tick = 0.5 * wide(sprintf("%g", floor(time_max / time_step) * time_step + (time_step < 1) * time_step))
while (span * time_step / time_max < 2 * half_tick + 0.6 * em) { time_step = 2 * time_step }
last_tick = time_max * (1 - larger(0, half_tick - 0.6 * gap) / span)
array decades[10] = ["1 µs", "10 µs", "100 µs", "1 ms", "10 ms", "100 ms", "1 s", "10 s", "100 s", "1000 s"]
eval terminal
set grid ytics lc rgb grid lw 0.6 lt 1
set xrange [0:time_max]
name_x(name, begin) = larger(0, smaller(begin, time_max * (1 - (wide(name) + 0.5 * em) / span))) # a long name begins before its fault
set style fill solid noborder
log_label = labels[2]." (log scale)"; log_fits = left >= 6.5 * em + extra(log_label, high + 2 * em) # otherwise the key says it
if (log_fits) { labels[2] = log_label }
# A line between two samples of the queues would hide what happened between them.
sampled = sprintf("waiting in queues, sampled every %g s", window); if (wide(sampled) + 2.7 * em > width) { sampled = "samples of queues" }
array keys[12] = [name_lines > 0 ? "any fault" : "", load_end[1] <= time_max ? "end of load" : "", "", "offered", "confirmed", delivered_name, \
                  "confirm p99", "median", log_fits ? "" : "(log scale)", sampled, "", ""] # three for each panel
array key_colours[12] = [shade, frame, "", offered, confirmed, delivered, tail, confirmed, "", waiting, "", ""]
array key_widths[12] = [8, 0.9, 0, 4, 1.6, 8, 1.8, 1.2, 0, 1.8, 0, 0]
key_dashes(k) = k == 2 ? 4 : 1
key_wide(k) = strlen(keys[k]) > 0 ? 2.4 * em + wide(keys[k]) : 0
first_panel = lanes_high > 0 ? 0 : 1
shading = '$faults index c - 1 using ($5 > $2 || $0 == 0 ? $2 : NaN):(low):2:5:(low):(most) with boxxyerror fc rgb shade,' \
    .' $faults index c - 1 using 2:(low):(0):(most - low) with vectors nohead lc rgb edge lw 0.8 dt 3'
set multiplot
do for [c = 1:columns] {
    set lmargin at screen (left + (c - 1) * (span + gap)) / width
    set rmargin at screen (left + (c - 1) * (span + gap) + span) / width
    do for [r = first_panel:3] {
        ceiling = head + (r == 0 ? 0 : above + (r - 1) * (high + between)); panel = r == 0 ? lanes_high : high
        set tmargin at screen from_top(ceiling); set bmargin at screen from_top(ceiling + panel)
        set xtics 0, time_step, last_tick
        set format x ""
        if (load_end[c] <= time_max) { set arrow 1 from first load_end[c], graph 0 to first load_end[c], graph 1 nohead lc rgb frame lw 0.9 dt 4 }
        if (c == 1) {
            if (r > 0) { set label wrapped(labels[r], high + 2 * em) at screen (left - 5.6 * em - extra(labels[r], high + 2 * em)) / width, screen from_top(ceiling + high / 2) center rotate by 90 }
            set format y "%g"
            key_y = from_top(ceiling - (r == 1 && rates_cut ? 1.15 : 0.95) * em); key_x = larger(0.3 * em, smaller(left, width - (sum [k = 3 * r + 1:3 * r + 3] key_wide(k))))
            do for [k = 3 * r + 1:3 * r + 3] {
                if (strlen(keys[k]) > 0) {
                    if (r == 3) { set label 30 "" at screen (key_x + 0.9 * em) / width, screen key_y point pt 7 ps 0.45 * size lc rgb waiting }
                    if (r < 3 && key_widths[k] > 0) { set arrow 10 + k from screen key_x / width, screen key_y to screen (key_x + 1.4 * em) / width, screen key_y nohead lw key_widths[k] dt key_dashes(k) lc rgb key_colours[k] }
                    set label 10 + k keys[k] at screen (key_x + (key_widths[k] > 0) * 1.8 * em) / width, screen key_y left
                }
                key_x = key_x + key_wide(k)
            }
        } else { set format y "" }
        if (r == first_panel && columns > 1) { set label wrapped(names[c], name_room) at graph 0.5, screen from_top(0.9 * em) center }
        if (r == 3) { set format x "%g"; if (c == 1) { eval x_title } }
        if (r == 0) {
            low = lanes_high; most = 0.0
            set yrange [low:most]; set ytics ("" -1)
            do for [i = 1:lane_count] {
                set ytics add ("" lane_y(i))
                if (c == 1) { set label wrapped(lane[i], lane_room) at screen (left - 0.6 * em) / width, first lane_y(i) - 0.5 * extra(lane[i], lane_room) right }
            }
            name_y(line) = (0.7 + 1.8 * line) * em
            least = 0.2 * em * time_max / span # so that a short outage is visible
            plot $faults index c - 1 using ($5 > $2 || $0 == 0 ? $2 : NaN):(low):2:5:(low):(most) with boxxyerror fc rgb shade, \
                 $faults index c - 1 using 2:(low):(0):($4 >= 0 ? name_y($4) + 0.6 * em - low : 0) with vectors nohead lc rgb edge lw 0.8 dt 3, \
                 $faults index c - 1 using ($4 >= 0 ? $2 : NaN):(name_y($4)):2:(larger($3, $2 + least)):(name_y($4) + 0.6 * em):(name_y($4) + 1.05 * em) with boxxyerror fc rgb edge, \
                 for [i = 1:lane_count] $marks index c - 1 using ($1 == i && lane_mark(i) == 0 ? $2 : NaN):(lane_y(i)):2:(larger($3, $2 + least)):(lane_y(i) - 0.32 * em):(lane_y(i) + 0.32 * em) \
                     with boxxyerror fc rgb lane_colour(i), \
                 for [i = 1:lane_count] $marks index c - 1 using ($1 == i && lane_mark(i) > 0 ? $2 : NaN):(lane_y(i)) \
                     with points pt lane_mark(i) ps size lw (lane_mark(i) < 3 ? 2 : 1) lc rgb lane_colour(i), \
                 $notes index c - 1 using 3:(lane_y($1)):3:4:(lane_y($1) - 0.55 * em):(lane_y($1) + 0.55 * em) with boxxyerror fc rgb "white", \
                 $notes index c - 1 using (($3 + $4) / 2):(lane_y($1)):2 with labels center offset 0, kind eq "svg" ? -0.1 : 0, \
                 $faults index c - 1 using (name_x(strcol(1), $2)):(name_y($4)):1 with labels left offset screen 0.1 * em / width, 0 tc rgb "#5A3E00" noenhanced
        }
        if (r == 1) {
            low = 0.0; most = rate_max * (rates_cut ? 1.0 : 1.1)
            set yrange [low:most]; set ytics 0, rate_step * (rate_step / most * high < 1.1 * em ? 2 : 1), rate_max
            plot @shading, \
                 $deliveries index c - 1 using 1:2 with filledcurves closed fc rgb delivered, \
                 $deliveries index c - 1 using 1:2 with lines lc rgb confirmed lw 0.5, \
                 $rows index c - 1 using 1:2 with steps lc rgb offered lw 4, \
                 $rows index c - 1 using 1:(smaller(rate_max, $3)) with steps lc rgb confirmed lw 1.6, \
                 $peaks index c - 1 using ($2 > 0 ? $1 + window / 2.0 : NaN):(0.999 * most) with points pt 9 ps 0.8 * size lc rgb "black"
        }
        if (r == 2) {
            set logscale y
            low = latency_min; most = latency_max
            set yrange [low:most]
            low_y = log10(low); high_y = log10(most); taken_low = 1e9; taken_high = -1e9; y_named = c == 1
            set ytics ("" 1e-99)
            do for [k = larger(-6, floor(low_y + 0.5)):3] { set ytics add (tick_y(decades[k + 7], k) 10.0 ** k) }
            plot @shading, \
                 $rows index c - 1 using ($1 + window / 2.0):5 with linespoints lc rgb tail lw 1.8 pt 7 ps 0.3 * size, \
                 $rows index c - 1 using ($1 + window / 2.0):4 with linespoints lc rgb confirmed lw 1.2 pt 7 ps 0.3 * size
        }
        if (r == 3) {
            low = 0.0; most = queue_max * 1.1
            set yrange [low:most]; set ytics 0, queue_step * (queue_step / most * high < 1.1 * em ? 2 : 1), most
            plot @shading, \
                 $rows index c - 1 using ($1 + window):6 with points lc rgb waiting pt 7 ps 0.45 * size
        }
        unset logscale y; unset label; unset arrow
    }
}
unset multiplot
