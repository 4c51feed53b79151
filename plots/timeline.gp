# A run over time: offered and confirmed rate, confirm latency and waiting messages, with one column for each variant, and shaded, named
# faults.
#   title, columns, panel (width of one), names[], time_max, time_step, window, rate_max, latency_min, latency_max, queue_max, rate_step, queue_step
#   $rows    one data set per column: time offered confirmed p50 p99 waiting
#   $peaks   one data set per column: time and rate of a burst above rate_max
#   $faults  one data set per column: "name" begin end line, and 1 where the name ends at `begin`

offered = "#999999"; confirmed = colours[1]; tail = colours[2]; waiting = "#007A5A"; shade = "#C8E69F00"; edge = "#B07800"
em = timeline_em; leading = 1.5 * em
left = 6.8 * em; right = 1.3 * em; gap = 1.7 * em
width = left + panel * columns + gap * (columns - 1) + right
high = given_width > 0 ? 7.5 * em : 9.8 * em
between = 2.3 * em; bottom = 3.0 * em

# the title in lines that fit, without one in a paper
rest = given_width > 0 ? "" : title; room = int(width / (0.54 * em)); title_lines = 0
array line[20]
while (strlen(rest) > 0 && title_lines < 20) {
    cut = strlen(rest)
    if (cut > room) { cut = room; while (cut > 1 && rest[cut:cut] ne " ") { cut = cut - 1 }; if (cut == 1) { cut = room } }
    title_lines = title_lines + 1
    line[title_lines] = rest[1:cut]
    rest = rest[cut + 1:*]
}
name_extra = 0.0; do for [c = 1:columns] { name_extra = larger(name_extra, extra(names[c], panel + gap)) }
head = 1.4 * em * title_lines + (columns > 1 ? 1.6 * em + name_extra : 0) + 1.9 * em
height = head + 3 * high + 2 * between + bottom
eval terminal
set grid ytics lc rgb grid lw 0.6 lt 1
set xrange [0:time_max]
name_x(name, begin) = larger(0, smaller(begin, time_max * (1 - wide(name) / panel))) # a long name begins before its fault
set style fill solid noborder
array labels[3] = ["messages/s", "latency", "messages"]
array keys[6] = ["offered", "confirmed", "confirm p99", "p50", "waiting in queues", ""] # two for each panel
array key_colours[6] = [offered, confirmed, tail, confirmed, waiting, ""]
array key_widths[6] = [4, 1.6, 1.8, 1.2, 1.8, 0]
set multiplot
do for [c = 1:columns] {
    set lmargin at screen (left + (c - 1) * (panel + gap)) / width
    set rmargin at screen (left + (c - 1) * (panel + gap) + panel) / width
    do for [r = 1:3] {
        ceiling = 1.0 - (head + (r - 1) * (high + between)) / height
        set tmargin at screen ceiling
        set bmargin at screen ceiling - high / height
        unset logscale y; unset label; unset arrow
        set xtics 0, time_step
        set format x ""
        if (c == 1) {
            set label labels[r] at screen 0.9 * em / width, screen ceiling - high / 2 / height center rotate by 90
            set format y "%g"
            key_y = ceiling + 0.8 * em / height; key_x = left
            do for [k = 2 * r - 1:2 * r] {
                if (strlen(keys[k]) > 0) {
                    set arrow 10 + k from screen key_x / width, screen key_y to screen (key_x + 1.4 * em) / width, screen key_y nohead lw key_widths[k] lc rgb key_colours[k]
                    set label 10 + k keys[k] at screen (key_x + 1.8 * em) / width, screen key_y left
                }
                key_x = key_x + 2.6 * em + wide(keys[k])
            }
        } else { set format y "" }
        if (r == 1 && columns > 1) { set label wrapped(names[c], panel + gap) at graph 0.5, screen ceiling + (2.5 * em + name_extra) / height center noenhanced }
        if (r == 1 && c == 1) { do for [i = 1:title_lines] { set label line[i] at screen 0.5, screen 1.0 - (1.4 * i - 0.4) * em / height center noenhanced } }
        if (r == 3) { set format x "%g"; x_text = "time (s)"; eval x_title }
        if (r == 1) {
            low = 0.0; most = rate_max / (1 - 3.4 * em / high) # three lines for the names of faults
            name_y(line) = most * (1 - (0.6 + 1.1 * line) * em / high)
            set yrange [low:most]; set ytics 0, rate_step * (rate_step / most * high < 1.1 * em ? 2 : 1), rate_max
            plot $faults index c - 1 using 2:(low):2:3:(low):(most) with boxxyerror fc rgb shade, \
                 $faults index c - 1 using 2:(low):(0):(most - low) with vectors nohead lc rgb edge lw 0.8 dt 3, \
                 $rows index c - 1 using 1:2 with steps lc rgb offered lw 4, \
                 $rows index c - 1 using 1:($3 > rate_max ? rate_max : $3) with steps lc rgb confirmed lw 1.6, \
                 $peaks index c - 1 using 1:(rate_max) with points pt 9 ps 0.8 * size lc rgb confirmed, \
                 $peaks index c - 1 using 1:(rate_max):(sprintf("%.0f", $2)) with labels left offset 0.6, 0 tc rgb confirmed, \
                 $faults index c - 1 using ($5 == 0 ? name_x(strcol(1), $2) : NaN):(name_y($4)):(literal(wrapped(strcol(1), panel))) with labels left offset 0.3, 0 tc rgb "#5A3E00" noenhanced, \
                 $faults index c - 1 using ($5 == 1 ? $2 : NaN):(name_y($4)):1 with labels right offset -0.3, 0 tc rgb "#5A3E00" noenhanced
        }
        if (r == 2) {
            set logscale y
            low = latency_min; most = latency_max
            set yrange [low:most]
            if (c == 1) { set ytics ("1 µs" 1e-6, "10 µs" 1e-5, "100 µs" 1e-4, "1 ms" 1e-3, "10 ms" 1e-2, "100 ms" 0.1, "1 s" 1, "10 s" 10, "100 s" 100, "1000 s" 1000) } \
            else { set ytics ("" 1e-6, "" 1e-5, "" 1e-4, "" 1e-3, "" 1e-2, "" 0.1, "" 1, "" 10, "" 100, "" 1000) }
            plot $faults index c - 1 using 2:(low):2:3:(low):(most) with boxxyerror fc rgb shade, \
                 $faults index c - 1 using 2:(low):(0):(most - low) with vectors nohead lc rgb edge lw 0.8 dt 3, \
                 $rows index c - 1 using ($1 + window / 2.0):5 with linespoints lc rgb tail lw 1.8 pt 7 ps 0.3 * size, \
                 $rows index c - 1 using ($1 + window / 2.0):4 with linespoints lc rgb confirmed lw 1.2 pt 7 ps 0.3 * size
        }
        if (r == 3) {
            low = 0.0; most = queue_max * 1.1
            set yrange [low:most]; set ytics 0, queue_step, most
            plot $faults index c - 1 using 2:(low):2:3:(low):(most) with boxxyerror fc rgb shade, \
                 $faults index c - 1 using 2:(low):(0):(most - low) with vectors nohead lc rgb edge lw 0.8 dt 3, \
                 $rows index c - 1 using ($1 + window):6 with lines lc rgb waiting lw 1.8
        }
    }
}
unset multiplot
